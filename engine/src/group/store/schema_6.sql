-- Session State, Store Version 6: from version 5.

-- Whether the device ever was in a group here, or what stands here is history for another
-- reason. Until then its owner may keep messages that go to nobody (core/group/device/sending.rs).
-- Earlier versions wrote no message outside a group.
ALTER TABLE device ADD COLUMN was_member INTEGER NOT NULL DEFAULT 0
    CHECK (was_member IN (0, 1));

UPDATE device SET was_member = 1
WHERE phase NOT IN ('notJoined', 'pendingJoin')
    OR EXISTS (SELECT 1 FROM message)
    OR EXISTS (SELECT 1 FROM membership_note);
