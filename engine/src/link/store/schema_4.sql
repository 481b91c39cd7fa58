-- Links of a profile, version 4: keys that move forward.

-- These take the place of `key` and `id` once the link has chains.
ALTER TABLE link ADD COLUMN mailbox BLOB CHECK (length(mailbox) = 16);
ALTER TABLE link ADD COLUMN token   BLOB CHECK (length(token) = 32);

-- The rows have one size and all fit in one page, so SQLite overwrites them and leaves no copy.
CREATE TABLE chains (
    link  INTEGER PRIMARY KEY NOT NULL REFERENCES link (position) ON DELETE CASCADE,
    value BLOB    NOT NULL CHECK (length(value) = 136)
) STRICT;
