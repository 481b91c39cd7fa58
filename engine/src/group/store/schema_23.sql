-- Session State, Store Version 23: from version 22.

-- When to decide whether the profile needs a copy of a transfer (transfer/custodian.rs). 0 is at
-- once, so that every earlier transfer is reviewed too. NULL is never.
ALTER TABLE transfer ADD COLUMN review_at_ms INTEGER DEFAULT 0;
CREATE INDEX transfer_review ON transfer (review_at_ms) WHERE review_at_ms IS NOT NULL;

-- `delivery.failure` may now be 'lost', or 'undecided' in a waiting delivery (gaps.rs). Earlier
-- releases would take the first for damage and send edits for the second, so they must refuse this
-- store.
