-- Session State, Store Version 18: from version 17.

-- The history offers that are kept for resending. Earlier versions didn't erase their keys, which
-- happens when the group is opened (content_keys.rs).
CREATE INDEX counted_offers ON counted (counter) WHERE substr(body, 19, 1) = x'22';

-- Nor did they vacuum after deleting an offer that wasn't a message.
UPDATE device SET wants_vacuum = 1;
