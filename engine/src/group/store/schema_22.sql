-- Session State, Store Version 22: from version 21.

-- The messages that are addressed to some devices only (addressed.rs). It repeats what their bodies
-- say, so that a phone's page needn't read those that it may not see. No earlier version has any.
CREATE TABLE addressed (
    position INTEGER PRIMARY KEY NOT NULL REFERENCES message (position) ON DELETE CASCADE,
    -- The ids of the phones that may see the message, 8 bytes each.
    phones BLOB NOT NULL
) STRICT;
