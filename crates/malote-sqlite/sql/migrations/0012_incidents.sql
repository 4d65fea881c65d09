-- Incidents: losses and jumps of positions that a process has noticed. A row stays until an operator resolves it.

CREATE TABLE malote_incident (
    id      INTEGER PRIMARY KEY AUTOINCREMENT,
    at      INTEGER NOT NULL,
    kind    TEXT NOT NULL,
    service TEXT NOT NULL,
    topic   TEXT,
    detail  TEXT NOT NULL
);

-- When the cursor was saved: a row behind it that is younger was never published. Earlier releases change `high` alone,
-- so the time counts only while `saved_high` equals it.
ALTER TABLE malote_relay ADD COLUMN saved_high INTEGER;
ALTER TABLE malote_relay ADD COLUMN saved_at INTEGER;

-- The stored cursor, and whether a row behind it is younger than its save. A sequence that starts again fills the lowest
-- positions, and one that has passed the cursor has filled the highest, so the two ends are enough.
CREATE VIEW malote_cursor AS
    SELECT r.high, r.gaps, CASE WHEN r.saved_high = r.high THEN r.saved_at END AS saved_at,
           r.saved_high IS r.high AND EXISTS (
               SELECT 1 FROM malote_outbox AS o
                WHERE o.seq IN ((SELECT min(seq) FROM malote_outbox), (SELECT max(seq) FROM malote_outbox WHERE seq <= r.high))
                  AND o.seq <= r.high AND o.created_at > r.saved_at AND o.created_at <= (SELECT now FROM malote_clock)
                  AND NOT EXISTS (SELECT 1 FROM json_each(r.gaps) AS gap WHERE o.seq BETWEEN gap.value ->> 0 AND gap.value ->> 1)
           ) AS has_strays
      FROM malote_relay AS r WHERE r.name NOT LIKE 'janitor %' ORDER BY r.high DESC LIMIT 1;
