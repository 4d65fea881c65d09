-- How far each consumer has handled each partition. It goes back with a restore, unlike the group's offset on the broker.

CREATE TABLE malote_consumer_offset (
    consumer    TEXT NOT NULL,
    topic       TEXT NOT NULL,
    partition   INTEGER NOT NULL,
    -- changes when the topic is recreated; NULL if the broker has no topic ids
    topic_id    TEXT,
    -- the first offset that is not handled
    next_offset INTEGER NOT NULL,
    -- the subscription that may advance it
    owner       INTEGER NOT NULL,
    PRIMARY KEY (consumer, topic, partition)
) WITHOUT ROWID;
