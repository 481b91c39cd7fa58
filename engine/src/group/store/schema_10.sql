-- Session State, Store Version 10: from version 9.

-- The messages that may be file offers: an offer's field directly follows the message's id.
CREATE INDEX message_offers ON message (position) WHERE substr(body, 19, 1) = x'22';
