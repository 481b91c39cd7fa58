-- Version 1. The tables of links, wormholes and access have the columns of SQLite's. Texts of
-- clients are bytea, because text can't hold U+0000. Ciphertext is stored uncompressed.

CREATE TABLE sealpost_meta (
    one boolean PRIMARY KEY DEFAULT TRUE CHECK (one),
    version bigint NOT NULL,
    relay_key bytea
);
INSERT INTO sealpost_meta (version) VALUES (0);

-- Both must have a cache of 1, so that their order is the order of the calls.
CREATE SEQUENCE blob_ids;
CREATE SEQUENCE numbers INCREMENT BY 4;

CREATE TABLE totals (
    kind bigint,
    stripe bigint,
    containers bigint NOT NULL,
    items bigint NOT NULL,
    bytes bigint NOT NULL,
    PRIMARY KEY (kind, stripe)
) WITH (fillfactor = 20);

-- What has changed in the last moments, for relays that have missed the notification.
CREATE TABLE changes (
    topic bytea PRIMARY KEY,
    changed_at timestamptz NOT NULL
) WITH (fillfactor = 70);

-- The inboxes that hold blobs. A row is also the lock of its inbox.
CREATE TABLE recipients (
    key bytea PRIMARY KEY,
    blobs bigint NOT NULL DEFAULT 0,
    bytes bigint NOT NULL DEFAULT 0,
    -- In Unix seconds. No blob expires earlier.
    first_expiry bigint,
    -- The token bucket of the push rate; full if null.
    rate_level bigint,
    rate_ms bigint
) WITH (fillfactor = 70, autovacuum_vacuum_scale_factor = 0.02);

CREATE TABLE blobs (
    recipient bytea,
    id bigint,
    expires_at bigint NOT NULL,
    -- The hash of a delivery token, if the blob is stored only thanks to its share.
    share bytea,
    envelope bytea NOT NULL,
    PRIMARY KEY (recipient, id)
) WITH (autovacuum_vacuum_scale_factor = 0.02, vacuum_truncate = FALSE);
ALTER TABLE blobs ALTER envelope SET STORAGE EXTERNAL;
CREATE INDEX blobs_in_shares ON blobs (recipient, share) WHERE share IS NOT NULL;

CREATE TABLE mailboxes (
    id bigint PRIMARY KEY,
    mailbox bytea NOT NULL UNIQUE,
    token_hash bytea NOT NULL,
    created_ms bigint NOT NULL,
    touched_ms bigint NOT NULL
);
CREATE TABLE directions (
    mailbox bigint,
    direction bigint,
    last bigint NOT NULL,
    last_hash bytea NOT NULL,
    PRIMARY KEY (mailbox, direction)
);
CREATE TABLE envelopes (
    mailbox bigint,
    direction bigint,
    sequence bigint,
    hash bytea NOT NULL,
    envelope bytea NOT NULL,
    PRIMARY KEY (mailbox, direction, sequence)
);
ALTER TABLE envelopes ALTER envelope SET STORAGE EXTERNAL;

-- Lets a watch on another relay tell an erased mailbox from an expired one.
CREATE TABLE erased_mailboxes (
    id bigint PRIMARY KEY,
    erased_ms bigint NOT NULL
);

CREATE TABLE wormhole_mailboxes (
    id bigint PRIMARY KEY,
    app bytea NOT NULL,
    name bytea NOT NULL,
    for_nameplate boolean NOT NULL,
    touched_ms bigint NOT NULL,
    messages bigint NOT NULL,
    bytes bigint NOT NULL,
    UNIQUE (app, name)
);
CREATE TABLE wormhole_sides (
    mailbox bigint,
    side bytea,
    opened_ms bigint NOT NULL,
    is_open boolean NOT NULL,
    mood bytea,
    PRIMARY KEY (mailbox, side)
);
CREATE TABLE wormhole_nameplates (
    id bigint PRIMARY KEY,
    app bytea NOT NULL,
    digits bigint NOT NULL,
    name bytea NOT NULL,
    mailbox bigint NOT NULL,
    UNIQUE (app, digits, name)
);
CREATE INDEX wormhole_nameplates_of ON wormhole_nameplates (mailbox);
CREATE TABLE wormhole_nameplate_sides (
    nameplate bigint,
    side bytea,
    claimed_ms bigint NOT NULL,
    is_claimed boolean NOT NULL,
    PRIMARY KEY (nameplate, side)
);
CREATE TABLE wormhole_messages (
    arrival bigint,
    mailbox bigint,
    side bytea NOT NULL,
    phase bytea NOT NULL,
    body bytea NOT NULL,
    command bytea NOT NULL,
    received_ms bigint NOT NULL,
    seqnum bigint,
    PRIMARY KEY (mailbox, arrival)
);
CREATE UNIQUE INDEX wormhole_messages_numbered ON wormhole_messages (mailbox, side, seqnum)
    WHERE seqnum IS NOT NULL;
CREATE TABLE mailbox_message_acks (
    mailbox bigint,
    side bytea,
    seqnum bigint NOT NULL,
    PRIMARY KEY (mailbox, side)
);
CREATE TABLE wormhole_usage_nameplates (
    app bytea NOT NULL,
    started_ms bigint NOT NULL,
    waiting_ms bigint,
    total_ms bigint NOT NULL,
    result text NOT NULL
);
CREATE TABLE wormhole_usage_mailboxes (
    app bytea NOT NULL,
    for_nameplate boolean NOT NULL,
    started_ms bigint NOT NULL,
    waiting_ms bigint,
    total_ms bigint NOT NULL,
    result text NOT NULL
);
CREATE TABLE wormhole_usage_clients (
    app bytea NOT NULL,
    side bytea NOT NULL,
    at_ms bigint NOT NULL,
    implementation bytea,
    version bytea
);
CREATE TABLE wormhole_usage_current (
    id bigint PRIMARY KEY CHECK (id = 1),
    started_ms bigint NOT NULL,
    at_ms bigint NOT NULL,
    blur_ms bigint NOT NULL,
    openings bigint NOT NULL
);

CREATE TABLE access (
    one boolean PRIMARY KEY DEFAULT TRUE CHECK (one),
    is_private boolean NOT NULL,
    generation bigint NOT NULL,
    -- The delivery tokens in `devices`.
    shares bigint NOT NULL
);
INSERT INTO access (is_private, generation, shares) VALUES (FALSE, 0, 0);
CREATE TABLE access_tokens (
    id bigint PRIMARY KEY GENERATED BY DEFAULT AS IDENTITY,
    name text COLLATE "C" NOT NULL UNIQUE,
    hash bytea NOT NULL UNIQUE,
    devices_max bigint NOT NULL,
    bytes_max bigint NOT NULL,
    created_ms bigint NOT NULL
);
CREATE TABLE access_groups (
    token bigint,
    holder bytea,
    member_hash bytea NOT NULL UNIQUE,
    PRIMARY KEY (token, holder)
);
CREATE TABLE registrations (
    token bigint,
    holder bytea,
    key bytea,
    is_guest boolean NOT NULL,
    expires_day bigint,
    PRIMARY KEY (token, holder, key)
);
CREATE TABLE devices (
    key bytea PRIMARY KEY,
    seen_day bigint NOT NULL,
    delivery_hashes bytea NOT NULL DEFAULT ''
);

CREATE FUNCTION count_shares() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    change bigint := coalesce(length(NEW.delivery_hashes), 0)
        - coalesce(length(OLD.delivery_hashes), 0);
BEGIN
    IF change != 0 THEN
        UPDATE access SET shares = shares + change / 32;
    END IF;
    RETURN NULL;
END
$$;
CREATE TRIGGER count_shares AFTER INSERT OR DELETE OR UPDATE OF delivery_hashes ON devices
    FOR EACH ROW EXECUTE FUNCTION count_shares();

-- `record` is encoded as on a single relay's disk. The other columns repeat parts of it.
CREATE TABLE transfers (
    id bytea PRIMARY KEY,
    record bytea NOT NULL,
    account bytea,
    charge bigint NOT NULL,
    due_ms bigint NOT NULL
);

-- The chunks of a transfer from `first` on belong to `upload`, up to the next row's.
CREATE TABLE uploads (
    transfer bytea,
    first bigint,
    upload bigint NOT NULL,
    PRIMARY KEY (transfer, first)
);

-- Unless there is a bucket.
CREATE TABLE chunks (
    upload bigint,
    position bigint,
    chunk bytea NOT NULL,
    PRIMARY KEY (upload, position)
);
ALTER TABLE chunks ALTER chunk SET STORAGE EXTERNAL;

-- The chunks of `upload` from `first` on are to be deleted.
CREATE TABLE garbage (
    due_ms bigint,
    upload bigint,
    first bigint,
    PRIMARY KEY (due_ms, upload, first)
);
