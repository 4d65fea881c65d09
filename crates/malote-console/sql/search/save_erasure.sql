-- Changes no row if the erasure is known.
INSERT INTO erasure (key_hash, at) VALUES (?1, ?2) ON CONFLICT (key_hash) DO UPDATE SET at = ?2 WHERE at < ?2
