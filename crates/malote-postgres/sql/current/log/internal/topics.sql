-- Creates the missing topics.
CREATE OR REPLACE FUNCTION malote.create_topics(names text[], partitions integer) RETURNS void LANGUAGE sql AS $$
    WITH created AS (
        INSERT INTO malote.topic (name)
        SELECT DISTINCT name FROM unnest(names) AS name WHERE name NOT IN (SELECT t.name FROM malote.topic t) ORDER BY name
        ON CONFLICT DO NOTHING RETURNING id
    )
    INSERT INTO malote.partition (topic, number) SELECT id, generate_series(0, partitions - 1) FROM created
$$;

-- Logical replication copies rows, but not sequences. The log's other sequences only order the rows of one membership,
-- epoch or session, and none of these survives a move.
CREATE OR REPLACE FUNCTION malote.advance_sequences() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    name regclass;
    used bigint;
BEGIN
    FOR name, used IN VALUES
        ('malote.topic_id_seq'::regclass, (SELECT max(id) FROM malote.topic)),
        ('malote.partition_id_seq', (SELECT max(id) FROM malote.partition)),
        ('malote.consumer_group_id_seq', greatest((SELECT max(id) FROM malote.consumer_group),
                                                  (SELECT max(consumer_group) FROM malote.group_offset)))
    LOOP
        IF used > coalesce(pg_sequence_last_value(name), 0) THEN
            PERFORM pg_advisory_xact_lock('malote.topic'::regclass::oid::integer, 0);
            PERFORM setval(name, used) WHERE used > coalesce(pg_sequence_last_value(name), 0);
        END IF;
    END LOOP;
    RETURN NULL;
END $$;
