-- When the index last found that records of a topic had expired unread. Their events are older than that.
CREATE TABLE IF NOT EXISTS gap (topic TEXT PRIMARY KEY, found_at INTEGER NOT NULL) WITHOUT ROWID
