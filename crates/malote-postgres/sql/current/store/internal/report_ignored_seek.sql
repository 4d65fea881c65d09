-- Records an incident when a release that knows no seeks claims a partition with an unfinished one.
CREATE OR REPLACE FUNCTION malote.report_ignored_seek() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO malote.incident (kind, service, topic, detail)
    SELECT 'seek-ignored', consumer, topic,
           'A process of an earlier release ignores the unfinished ' || coalesce('rebuild of ' || projection, 'seek') || '.'
      FROM malote.consumer_seek s
     WHERE consumer = NEW.consumer AND topic = NEW.topic AND "partition" = NEW."partition" AND until > OLD.next_offset
       AND NOT EXISTS (SELECT 1 FROM malote.incident i WHERE kind = 'seek-ignored' AND service = s.consumer AND i.topic = s.topic);
    RETURN NULL;
END $$;
