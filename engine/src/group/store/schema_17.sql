-- Session State, Store Version 17: from version 16.

-- The signed records, and the state of the comparison with each member (core/group/repair.rs).
CREATE TABLE repair_state (
    one   INTEGER PRIMARY KEY CHECK (one = 1),
    state BLOB    NOT NULL
) STRICT;
