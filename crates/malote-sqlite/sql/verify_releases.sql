-- The releases of all consumers.
SELECT consumer, types, since, seen_at FROM malote_release
