-- See the function. Returns at least one row, with the log's identity.
SELECT log, c.id, c.service, c.consumes, c.store, c.instance, c.term, c.is_active, c.database,
       extract(epoch FROM c.expires_at - now())::float8 AS seconds_left
  FROM ({identity}) AS identity
  LEFT JOIN malote.save_claim((now() + $1 * interval '1 microsecond', $2, $3, $4, $5, $6, $7, $8, $9)::malote.claim, $10) c ON true
 ORDER BY c.id
