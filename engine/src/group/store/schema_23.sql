-- Session State, Store Version 23: from version 22.

-- When to decide whether the profile needs a copy of a transfer (transfer/custodian.rs). 0 is at
-- once, so that every earlier transfer is reviewed too. NULL is never.
ALTER TABLE transfer ADD COLUMN review_at_ms INTEGER DEFAULT 0;
CREATE INDEX transfer_review ON transfer (review_at_ms) WHERE review_at_ms IS NOT NULL;
