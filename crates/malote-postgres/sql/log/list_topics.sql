-- The incarnation, with those of the topics $1 that exist. At least one row.
SELECT malote.incarnation(), t.id, t.name, t.uid::text,
       ARRAY(SELECT p.id FROM malote.partition p WHERE p.topic = t.id ORDER BY p.number) AS partitions,
       has_function_privilege(to_regproc('malote.append_and_notify'), 'EXECUTE') IS TRUE AS has_procedure
  FROM malote.log LEFT JOIN malote.topic t ON t.name = ANY ($1)
