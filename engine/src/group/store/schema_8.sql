-- Session State, Store Version 8: from version 7.

-- Why the inviting device refused the join, as the number on the wire.
ALTER TABLE pending_join ADD COLUMN refusal INTEGER;

-- The latest device info of each member, as the body that carried it. This device's own row also
-- lists the members that it was sent to, separated by spaces.
CREATE TABLE device_info (
    member  TEXT PRIMARY KEY NOT NULL,
    body    BLOB NOT NULL,
    sent_to TEXT NOT NULL DEFAULT ''
) STRICT;

-- The index now ignores accents and covers senders' names. It is refilled in the background.
INSERT INTO search (search) VALUES ('delete-all');
