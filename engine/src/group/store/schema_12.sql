-- Session State, Store Version 12: from version 11.

-- `voucher` says that it has passed an own message on to `member` (audience.rs). Both are signing
-- keys. An empty voucher is this device.
CREATE TABLE passed_to (
    position INTEGER NOT NULL REFERENCES message (position) ON DELETE CASCADE,
    voucher  BLOB    NOT NULL,
    member   BLOB    NOT NULL,
    PRIMARY KEY (position, voucher, member)
) STRICT, WITHOUT ROWID;

-- Version 11 recorded only the size of a history that this device sent. Either choice of history
-- included the last 30 days.
INSERT OR IGNORE INTO passed_to (position, voucher, member)
SELECT position, x'', member FROM (
    SELECT position, own, member, number,
        row_number() OVER (PARTITION BY member_change.id ORDER BY position DESC) AS place
    FROM member_change JOIN message ON stored_at_ms BETWEEN seen_ms - 30 * 86400000 AND seen_ms
    WHERE kind = 'historySent')
WHERE own AND place <= number;

-- The own edits and deletions that a member's history lacks. A row stays when its action is queued,
-- so that a repeated notice queues nothing.
CREATE TABLE missed_action (
    member    BLOB    NOT NULL,
    counter   INTEGER NOT NULL,
    is_queued INTEGER NOT NULL DEFAULT 0,
    PRIMARY KEY (member, counter)
) STRICT, WITHOUT ROWID;
CREATE INDEX missed_action_waiting ON missed_action (member) WHERE NOT is_queued;

-- The folded texts of the messages that have a timer, which stay out of the index (search.rs).
CREATE TABLE search_expiring (
    position INTEGER PRIMARY KEY NOT NULL REFERENCES message (position) ON DELETE CASCADE,
    text     TEXT NOT NULL
) STRICT;

-- An index that may hold such messages is emptied, and refilled in the background.
DELETE FROM search_content WHERE EXISTS (SELECT 1 FROM message WHERE expires_at_ms IS NOT NULL);
INSERT INTO search (search) SELECT 'rebuild' WHERE NOT EXISTS (SELECT 1 FROM search_content);

-- The requests that end transfers on the relay, until it has answered them (transfer_requests.rs).
-- A deletion has an upload secret and `sealed_bytes`; a release has a release token. One that names
-- a `member` is held back until that member is removed.
CREATE TABLE transfer_request (
    secret       BLOB PRIMARY KEY NOT NULL,
    transfer     BLOB    NOT NULL,
    sealed_bytes INTEGER,
    member       BLOB,
    until_ms     INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX transfer_request_for ON transfer_request (member);
CREATE INDEX transfer_request_expiring ON transfer_request (until_ms);

-- The partial folder of a transfer's last save, which has to be found after its message is gone.
CREATE TABLE partial_save (
    label         TEXT PRIMARY KEY NOT NULL,
    folder        TEXT NOT NULL,
    partial_label TEXT NOT NULL
) STRICT, WITHOUT ROWID;

-- Whether the author's copy has replaced a passed-on message that offered other files.
ALTER TABLE message ADD COLUMN replaces_offer INTEGER NOT NULL DEFAULT 0;

-- Counts the changes that the transfers have yet to follow (transfer/cleanup.rs).
ALTER TABLE device ADD COLUMN cleanups_due INTEGER NOT NULL DEFAULT 0;
UPDATE device SET cleanups_due = 1;
CREATE TRIGGER offer_deleted AFTER DELETE ON message WHEN substr(old.body, 19, 1) = x'22' BEGIN
    UPDATE device SET cleanups_due = cleanups_due + 1;
END;
CREATE TRIGGER history_offer_deleted AFTER DELETE ON history_offer BEGIN
    UPDATE device SET cleanups_due = cleanups_due + 1;
END;
CREATE TRIGGER member_removed AFTER INSERT ON membership_removal BEGIN
    UPDATE transfer_request SET member = NULL WHERE member = new.member;
    UPDATE device SET cleanups_due = cleanups_due + 1;
END;
CREATE TRIGGER membership_ended AFTER UPDATE OF phase ON device
WHEN old.phase = 'member' AND new.phase <> 'member' BEGIN
    UPDATE device SET cleanups_due = cleanups_due + 1;
END;

-- Tells a member that was removed from one that left (offers.rs).
CREATE INDEX membership_note_removals ON membership_note (member) WHERE NOT is_added;

-- The lifetime of a message whose timer starts when it is first listed (timers.rs).
ALTER TABLE message ADD COLUMN unlisted_lifetime_ms INTEGER;
CREATE INDEX message_unlisted ON message (unlisted_lifetime_ms) WHERE unlisted_lifetime_ms IS NOT NULL;
