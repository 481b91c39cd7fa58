-- Version 2: the time in which the relays stamp what expires.

CREATE TABLE timeline (
    one boolean PRIMARY KEY DEFAULT TRUE CHECK (one),
    state bytea
);
INSERT INTO timeline DEFAULT VALUES;
