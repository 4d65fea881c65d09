-- Locks the group named $1, and creates it if it is new. The update changes no row, and still takes the lock.
INSERT INTO malote.consumer_group (name) VALUES ($1) ON CONFLICT (name) DO UPDATE SET name = excluded.name WHERE false
