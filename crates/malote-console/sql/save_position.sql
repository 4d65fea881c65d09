-- A position may go back, as on a new transport.
INSERT OR REPLACE INTO position (topic, partition, next) VALUES (?1, ?2, ?3)
