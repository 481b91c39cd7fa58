-- Session State, Store Version 9: from version 8.

-- The key and name in use for each member, the last entry seen in the manifests, the member's
-- latest announcement with its sequence number, and the hash of the one that it was sent.
CREATE TABLE pin (
    member       BLOB PRIMARY KEY NOT NULL,
    noise        BLOB NOT NULL,
    name         TEXT NOT NULL,
    listed_noise BLOB NOT NULL,
    listed_name  TEXT NOT NULL,
    announcement BLOB,
    sequence     INTEGER,
    sent         BLOB
) STRICT;

-- The history of pins. Like the membership history, it outlives the group.
CREATE TABLE member_change (
    id         INTEGER PRIMARY KEY,
    seen_ms    INTEGER NOT NULL,
    member     BLOB NOT NULL,
    name       TEXT NOT NULL,
    kind       TEXT NOT NULL,
    other_name TEXT
) STRICT;

-- A private relay's key, and the access token for it.
ALTER TABLE device ADD COLUMN access_relay BLOB;
ALTER TABLE device ADD COLUMN access_token BLOB;

-- The key of the relay that last answered in TrueSeal's dialect.
ALTER TABLE device ADD COLUMN trueseal_relay BLOB;
