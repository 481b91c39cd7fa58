-- Session State, Store Version 20: from version 19.

-- How far each message's transfer has come, so that a start reads only the unfinished ones
-- (transfers.rs). `id` is NULL until the offer has been examined, and empty if it is malformed.
-- An offer that nothing has been done with has `fetch_bytes` and `fetch_until_ms`.
CREATE TABLE transfer (
    position       INTEGER PRIMARY KEY NOT NULL REFERENCES message (position) ON DELETE CASCADE,
    stage          TEXT NOT NULL DEFAULT 'active',
    id             BLOB,
    stored_at_ms   INTEGER,
    fetch_bytes    INTEGER,
    fetch_until_ms INTEGER
) STRICT;
CREATE INDEX transfer_unfinished ON transfer (position) WHERE stage <> 'finished' OR id IS NULL;
CREATE INDEX transfer_recent ON transfer (stored_at_ms);

INSERT INTO transfer (position) SELECT position FROM message WHERE substr(body, 19, 1) = x'22';
CREATE TRIGGER offer_stored AFTER INSERT ON message WHEN substr(new.body, 19, 1) = x'22' BEGIN
    INSERT INTO transfer (position) VALUES (new.position);
END;

-- A transfer's records, sealed under its offer's key (transfer/records.rs).
CREATE TABLE transfer_record (
    label  TEXT NOT NULL,
    kind   TEXT NOT NULL,
    sealed BLOB NOT NULL,
    UNIQUE (label, kind)
) STRICT;

-- The offers that are gone, until their files are (transfer_cleanup.rs). From this version on,
-- `device.cleanups_due` counts only changes of the membership.
CREATE TABLE deleted_offer (
    id       INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL,
    position INTEGER NOT NULL,
    author   TEXT    NOT NULL,
    app_id   BLOB    NOT NULL
) STRICT;

DROP TRIGGER offer_deleted;
CREATE TRIGGER offer_deleted AFTER DELETE ON message
WHEN substr(old.body, 19, 1) = x'22' AND old.app_id IS NOT NULL BEGIN
    INSERT INTO deleted_offer (position, author, app_id) VALUES (old.position, old.author, old.app_id);
END;
DROP TRIGGER history_offer_deleted;
CREATE TRIGGER history_offer_deleted AFTER DELETE ON history_offer BEGIN
    INSERT INTO deleted_offer (position, author, app_id) VALUES (old.position, old.member, old.app_id);
END;

-- Counts the events that may have left files which belong to no offer, such as interrupted sends.
ALTER TABLE device ADD COLUMN sweeps_due INTEGER NOT NULL DEFAULT 1;
