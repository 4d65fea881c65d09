-- Ends the skip of type $2 by consumer $1 for good. A new release that is the first to answer the type gets such an end, too.
UPDATE malote_release
   SET skip_ends = json_patch(coalesce(skip_ends, '{}'), json_object($2, json_object('end', (SELECT now FROM malote_clock), 'confirmed', 1)))
 WHERE consumer = +$1
   AND (EXISTS (SELECT 1 FROM json_each(skip_ends) AS e WHERE e.key = +$2 AND e.value ->> 'confirmed' IS NULL)
        OR (commands IS NULL AND EXISTS (SELECT 1 FROM json_each(types) AS t WHERE t.value = +$2)
            AND NOT EXISTS (SELECT 1 FROM malote_release AS o, json_each(o.commands) AS c WHERE o.consumer = +$1 AND c.value = +$2)))
