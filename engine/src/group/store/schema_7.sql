-- Session State, Store Version 7: from version 6.

-- Where the relay was found on the local network, beside the address that was given for it.
ALTER TABLE device ADD COLUMN relay_found TEXT;
