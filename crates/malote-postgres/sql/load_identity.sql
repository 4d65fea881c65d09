-- The store's identity, as service $1 needs it. to_jsonb: the check also runs on the schema of 0.4.0, which has no holds.
SELECT i.id, instance, n.original, n.successor,
       CASE WHEN takeover_instance = instance AND takeover_at > malote.clock() - interval '10 minutes'
            THEN (extract(epoch FROM takeover_at) * 1000)::int8 END AS takeover,
       to_json(ARRAY(SELECT service FROM malote.registration WHERE consumes GROUP BY service ORDER BY max(seen_at) DESC))::text AS consumers,
       EXISTS (SELECT FROM malote.registration
                WHERE earlier IS NOT NULL AND seen_at > malote.clock() - interval '30 seconds')
           OR EXISTS (SELECT FROM malote.registration WHERE service = $1 AND withdrawn AND seen_at > malote.clock() - interval '150 seconds') AS is_probed,
       n.consumer IS NOT NULL OR EXISTS (SELECT FROM malote.release WHERE consumer = $1) AS is_known,
       to_json(ARRAY(SELECT json_build_object('transport', transport_id, 'rival', hold -> 'held_by', 'is_copy', hold -> 'is_copy')
                       FROM malote.registration r, to_jsonb(r) AS hold
                      WHERE hold ->> 'held_by' IS NOT NULL AND (hold -> 'is_copy' = 'true' OR service = $1)))::text AS holds
  FROM ({instance}) AS server, malote.store_identity i LEFT JOIN malote.consumer_name n ON n.consumer = $1
