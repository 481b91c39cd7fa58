-- Session State, Store Version 11: from version 10.

-- Which receipts this device sends, the group's timer, and the admitter whose history is accepted.
ALTER TABLE device ADD COLUMN receipts TEXT NOT NULL DEFAULT 'delivery';
ALTER TABLE device ADD COLUMN lifetime_s INTEGER;
ALTER TABLE device ADD COLUMN timer_version INTEGER NOT NULL DEFAULT 0;
ALTER TABLE device ADD COLUMN history_from BLOB;
-- When the history was last cleared, and whether a deletion is waiting for a VACUUM (erasure.rs).
ALTER TABLE device ADD COLUMN cleared_ms INTEGER NOT NULL DEFAULT 0;
ALTER TABLE device ADD COLUMN wants_vacuum INTEGER NOT NULL DEFAULT 0;

ALTER TABLE message ADD COLUMN expires_at_ms INTEGER;
-- The name of the admitter that passed the message on, if it didn't come from its author.
ALTER TABLE message ADD COLUMN passed_on_by TEXT;
CREATE INDEX message_expiring ON message (expires_at_ms) WHERE expires_at_ms IS NOT NULL;

DROP INDEX message_of_others;
CREATE INDEX message_of_others ON message (position) WHERE own = 0 AND passed_on_by IS NULL;

-- The Message ID of an own message, for a caller that repeats its send.
ALTER TABLE deleted ADD COLUMN own_id BLOB;

-- When the member's receipts arrived.
ALTER TABLE delivery ADD COLUMN delivered_ms INTEGER;
ALTER TABLE delivery ADD COLUMN read_ms INTEGER;

-- The seconds of a timer, or the messages of a history.
ALTER TABLE member_change ADD COLUMN number INTEGER;

-- Each own message and action that has a counter. A message has a position, and an action a body
-- for as long as it may be sent again. An edit has both, so that it is erased with its message.
CREATE TABLE counted (
    counter  INTEGER PRIMARY KEY NOT NULL,
    checksum INTEGER NOT NULL,
    position INTEGER,
    body     BLOB
) STRICT;
CREATE INDEX counted_of ON counted (position) WHERE position IS NOT NULL;

-- The state of receipts with each other member (core/group/receipts.rs).
CREATE TABLE peer (
    member BLOB PRIMARY KEY NOT NULL,
    state  BLOB NOT NULL
) STRICT;

-- Each member's latest reaction to a message. One that was taken back has no emoji.
CREATE TABLE reaction (
    position INTEGER NOT NULL REFERENCES message (position) ON DELETE CASCADE,
    member   TEXT    NOT NULL,
    name     TEXT    NOT NULL,
    version  INTEGER NOT NULL,
    emoji    TEXT    NOT NULL,
    PRIMARY KEY (position, member)
) STRICT, WITHOUT ROWID;

-- The actions that arrived before their target, which `author` and `app_id` name.
CREATE TABLE early_action (
    id           INTEGER PRIMARY KEY,
    author       TEXT    NOT NULL,
    app_id       BLOB    NOT NULL,
    sender       TEXT    NOT NULL,
    sender_name  TEXT    NOT NULL,
    until_ms     INTEGER NOT NULL,
    is_deletion  INTEGER NOT NULL,
    bytes        INTEGER NOT NULL,
    body         BLOB    NOT NULL
) STRICT;
CREATE INDEX early_action_of ON early_action (author, app_id);
CREATE INDEX early_action_by ON early_action (sender, id, bytes);

-- A history on its way from or to `member`. Its position is one that no message has. The messages
-- of a received one get the positions directly before it.
CREATE TABLE history_offer (
    position     INTEGER PRIMARY KEY NOT NULL,
    own          INTEGER NOT NULL,
    member       TEXT    NOT NULL,
    app_id       BLOB    NOT NULL,
    name         TEXT    NOT NULL,
    stored_at_ms INTEGER NOT NULL,
    body         BLOB    NOT NULL
) STRICT;

-- A contentless index can't erase a deleted text at once, so the index is refilled with content.
DROP TABLE search;
CREATE VIRTUAL TABLE search USING fts5 (text, tokenize = 'trigram case_sensitive 1', detail = none);
INSERT INTO search (search, rank) VALUES ('secure-delete', 1);
