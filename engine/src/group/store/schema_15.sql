-- Session State, Store Version 15: from version 14.

-- The keys of the relays that have answered a request, each in hex and followed by a space.
ALTER TABLE transfer_request ADD COLUMN answered_by TEXT NOT NULL DEFAULT '';

-- The relay list. These three tables hold `Listing`, `Entry` and `MemberRecord` of
-- core/group/relays/relay_list.rs, which describes the columns. `member` is a signing key.
CREATE TABLE relay_listing (
    relay        BLOB    NOT NULL,
    place        INTEGER NOT NULL,
    is_retained  INTEGER NOT NULL DEFAULT 0,
    pinned       TEXT,
    trusted      TEXT,
    access_token BLOB,
    ended_ms     INTEGER
) STRICT;

CREATE TABLE relay_entry (
    relay        BLOB    NOT NULL,
    member       BLOB    NOT NULL,
    is_owner     INTEGER NOT NULL,
    is_claimed   INTEGER NOT NULL,
    hosted_ms    INTEGER,
    hosted_at    TEXT,
    address      TEXT,
    state        INTEGER,
    version      INTEGER,
    is_adder     INTEGER,
    member_token BLOB
) STRICT;

CREATE TABLE relay_member (
    member           BLOB    NOT NULL,
    since_ms         INTEGER NOT NULL,
    departure        TEXT,
    received         INTEGER NOT NULL,
    sent             BLOB,
    sent_ms          INTEGER,
    has_proof        INTEGER NOT NULL,
    is_admitter      INTEGER NOT NULL,
    removal_sequence INTEGER,
    is_noted         INTEGER NOT NULL,
    noted_ms         INTEGER NOT NULL
) STRICT;

-- The address of the server that a member added, preferred or retired.
ALTER TABLE member_change ADD COLUMN server TEXT;

-- Which relays hold each recipient's unconfirmed copies (core/group/outbox/marks.rs).
CREATE TABLE outbox_marks (
    recipient BLOB PRIMARY KEY NOT NULL CHECK (length(recipient) = 32),
    marks     BLOB NOT NULL
) STRICT, WITHOUT ROWID;
