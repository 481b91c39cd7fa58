-- Session State, Store Version 13: from version 12.

-- The messages from this device's phones that weren't read on this device. `read_position` can't
-- say that, because a phone moves it past what it has written itself.
CREATE TABLE unread_from_phone (
    position INTEGER PRIMARY KEY NOT NULL REFERENCES message (position) ON DELETE CASCADE
) STRICT;
