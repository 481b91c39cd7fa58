-- Session State, Store Version 16: from version 15.

-- The prekeys for all members, as store/prekeys.rs encodes them. There is only one row, because
-- SQLite can leave a copy behind when it moves a row among others, and these secrets get erased.
CREATE TABLE prekeys (
    one       INTEGER PRIMARY KEY CHECK (one = 1),
    exchanges BLOB    NOT NULL
) STRICT;
