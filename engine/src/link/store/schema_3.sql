-- Links of a profile, version 3: one value for each link that only the application reads.

CREATE TABLE app_data (
    link  INTEGER PRIMARY KEY NOT NULL REFERENCES link (position) ON DELETE CASCADE,
    value BLOB    NOT NULL
) STRICT;
