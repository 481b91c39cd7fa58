-- Session State, Store Version 14: from version 13.

-- Whether the author has cancelled the transfer that the message offers.
ALTER TABLE message ADD COLUMN is_cancelled INTEGER NOT NULL DEFAULT 0;

-- When the recipient downloaded the files of an own message.
ALTER TABLE delivery ADD COLUMN downloaded_ms INTEGER;

-- This device's requests that members upload files again (file_requests.rs). `secret` and `upload`
-- are the secret and the id of the new upload.
CREATE TABLE sent_file_request (
    position    INTEGER NOT NULL REFERENCES message (position) ON DELETE CASCADE,
    member      TEXT    NOT NULL,
    secret      BLOB    NOT NULL,
    upload      BLOB    NOT NULL UNIQUE,
    first_chunk INTEGER NOT NULL,
    state       TEXT    NOT NULL DEFAULT 'unanswered',
    since_ms    INTEGER NOT NULL,
    UNIQUE (position, member)
) STRICT;

-- The members' requests to this device. `member` and `author` are signing keys. A request without a
-- position is closed, and is deleted when it is refused. A served one stays until it expires, so
-- that a deletion or a removal still ends its upload.
CREATE TABLE received_file_request (
    id          INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL,
    position    INTEGER REFERENCES message (position) ON DELETE SET NULL,
    member      BLOB    NOT NULL,
    author      BLOB    NOT NULL,
    app_id      BLOB    NOT NULL,
    secret      BLOB    NOT NULL,
    upload      BLOB    NOT NULL,
    first_chunk INTEGER NOT NULL,
    proof       BLOB    NOT NULL,
    until_ms    INTEGER NOT NULL,
    is_started  INTEGER NOT NULL DEFAULT 0,
    is_served   INTEGER NOT NULL DEFAULT 0,
    UNIQUE (member, upload)
) STRICT;
CREATE INDEX received_file_request_for ON received_file_request (position);

CREATE TRIGGER requester_removed AFTER INSERT ON membership_removal BEGIN
    UPDATE received_file_request SET position = NULL WHERE member = new.member;
END;

-- The end of a request deletes its upload on the relay. The size matters only if the upload doesn't
-- exist yet and is created for its tombstone, so it is that of the smallest transfer.
CREATE TRIGGER sent_file_request_deleted AFTER DELETE ON sent_file_request BEGIN
    INSERT INTO transfer_request (secret, transfer, sealed_bytes, until_ms)
    VALUES (old.secret, old.upload, 4192, old.since_ms + 30 * 86400000) ON CONFLICT DO NOTHING;
END;
CREATE TRIGGER received_file_request_deleted AFTER DELETE ON received_file_request
WHEN old.is_started BEGIN
    INSERT INTO transfer_request (secret, transfer, sealed_bytes, until_ms)
    VALUES (old.secret, old.upload, 4192, old.until_ms + 30 * 86400000) ON CONFLICT DO NOTHING;
END;
