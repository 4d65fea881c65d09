-- What each release of consumer $1 handles that was at work in the last $2 milliseconds.
SELECT types, max(now - since, 0) AS age, max(now - seen_at, 0) AS silent
  FROM malote_release, malote_clock WHERE consumer = +$1 AND seen_at >= now - $2
