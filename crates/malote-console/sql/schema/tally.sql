-- Events by minute, source and type, so that a chart costs the same however busy the hour was. Triggers keep it, also for
-- a process of an earlier release that shares the file.
CREATE TABLE tally (
    minute INTEGER NOT NULL,
    source TEXT NOT NULL,
    type   TEXT NOT NULL,
    events INTEGER NOT NULL,
    PRIMARY KEY (minute, source, type)
) WITHOUT ROWID;

INSERT INTO tally SELECT at / 60000, source, type, count(*) FROM event GROUP BY 1, 2, 3;

-- Finds the events that one row counts.
CREATE INDEX IF NOT EXISTS event_type ON event (type, source, at);

CREATE TRIGGER tally_added AFTER INSERT ON event BEGIN
    INSERT INTO tally VALUES (new.at / 60000, new.source, new.type, 1) ON CONFLICT DO UPDATE SET events = events + 1;
END;

CREATE TRIGGER tally_pruned AFTER DELETE ON event BEGIN
    UPDATE tally SET events = events - 1 WHERE (minute, source, type) = (old.at / 60000, old.source, old.type);
    DELETE FROM tally WHERE (minute, source, type, events) = (old.at / 60000, old.source, old.type, 0);
END;
