-- Whether a row behind the cursor `r` is younger than its save. {ends} is read_published_ends.sql.
coalesce(r.saved_high = r.high AND EXISTS (
    SELECT FROM ({ends}) AS o
     WHERE o.created_at > r.saved_at AND o.created_at <= malote.clock() AND NOT r.gaps @> o.seq), false)
