-- Removes the waiting repeats of a saga's operation from lanes. $1 consumer, $2 [[topic, key], …].
-- Another origin or other content is no repeat, and the participant must refuse it.
DELETE FROM malote_parked
 WHERE attempts = 0 AND begun = 0 AND class IS NULL AND n IN (
    SELECT n FROM (
        SELECT n, row_number() OVER (PARTITION BY topic, key, type, operation, origin, record_payload ORDER BY n) AS number
          FROM (SELECT p.n, p.topic, p.key, p.type, p.record_payload,
                       (SELECT value ->> 1 FROM json_each(p.record_headers) WHERE value ->> 0 = 'ce_malotesagaorigin') AS origin,
                       (SELECT value ->> 1 FROM json_each(p.record_headers)
                         WHERE value ->> 0 = 'ce_malotesagaoperation') AS operation
                  FROM json_each($2) AS each CROSS JOIN malote_parked AS p
                 WHERE p.n IN (SELECT q.n FROM malote_parked AS q
                                WHERE q.consumer = +$1 AND q.topic = each.value ->> 0 AND q.key = each.value ->> 1
                                ORDER BY q.n LIMIT 1000)
                   AND NOT instr(p.record_headers, '"ce_maloteonlyfor"'))
         WHERE operation IS NOT NULL)
     WHERE number > 1 AND n > 0)
RETURNING event_id, day
