-- How far each consumer has handled each partition. It goes back with a restore, unlike the group's offset on the broker.

CREATE TABLE malote.consumer_offset (
    consumer       text        NOT NULL,
    topic          text        NOT NULL,
    "partition"    integer     NOT NULL,
    -- changes when the topic is recreated; NULL if the broker has no topic ids
    topic_id       text,
    -- the first offset that is not handled
    next_offset    bigint      NOT NULL,
    -- the subscription that may advance it
    owner          bigint      NOT NULL,
    -- pg_postmaster_start_time() when the owner claimed it, which differs after a failover
    server_started timestamptz NOT NULL,
    PRIMARY KEY (consumer, topic, "partition")
) WITH (fillfactor = 50);

SELECT malote.grant_like('malote.consumer_offset', 'malote.custody');
