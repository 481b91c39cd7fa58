-- Session State, Store Version 21: from version 20.

-- The other addresses that a host states, and the local user's answers about them (relay_list.rs).
-- Each line is a flag, a space and an address. The flag means "is a VPN's", or "is approved".
ALTER TABLE relay_entry ADD COLUMN hosted_addresses TEXT NOT NULL DEFAULT '';
ALTER TABLE relay_listing ADD COLUMN approvals TEXT NOT NULL DEFAULT '';
-- The host's ports for short codes and phones, separated by spaces.
ALTER TABLE relay_entry ADD COLUMN hosted_web_ports TEXT NOT NULL DEFAULT '';
ALTER TABLE relay_listing ADD COLUMN reached TEXT;

-- Whether `relay_found` came from a member, and may be dialled only where it is public.
ALTER TABLE device ADD COLUMN relay_found_is_public_only INTEGER NOT NULL DEFAULT 0;
