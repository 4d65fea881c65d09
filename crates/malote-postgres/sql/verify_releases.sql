-- The releases of all consumers.
SELECT consumer, array_to_json(types)::text AS types, since, seen_at FROM malote.release
