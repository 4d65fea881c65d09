-- The store's identity, as service $1 needs it. $2: the instance.
SELECT i.id, $2 AS instance, n.original, n.successor,
       CASE WHEN takeover_instance = $2 AND takeover_at > now - 600000 THEN takeover_at END AS takeover,
       (SELECT json_group_array(service) FROM (SELECT service FROM malote_registration WHERE consumes GROUP BY service ORDER BY max(seen_at) DESC)) AS consumers,
       EXISTS (SELECT 1 FROM malote_registration WHERE earlier IS NOT NULL AND seen_at > now - 30000)
           OR EXISTS (SELECT 1 FROM malote_registration WHERE service = +$1 AND withdrawn AND seen_at > now - 150000) AS is_probed,
       n.consumer IS NOT NULL OR EXISTS (SELECT 1 FROM malote_release WHERE consumer = +$1) AS is_known,
       '[]' AS holds
  FROM malote_clock, malote_store_identity i LEFT JOIN malote_consumer_name n ON n.consumer = +$1
