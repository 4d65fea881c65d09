-- For operators and their tools.
CREATE VIEW malote.record WITH (security_invoker) AS
SELECT t.name AS topic, p.number AS partition, b.first + r.n - 1 AS "offset", b.written_at, r.key, r.headers, r.payload
  FROM malote.batch b JOIN malote.partition p ON p.id = b.partition JOIN malote.topic t ON t.id = p.topic,
       unnest(b.keys, b.headers, b.payloads) WITH ORDINALITY AS r (key, headers, payload, n);

-- `next` is the offset of the next record. The bound on `b.next` skips deleted rows that vacuum has not removed.
CREATE VIEW malote.partition_end WITH (security_invoker) AS
SELECT p.*, greatest(p.first, p.sealed, (SELECT b.next FROM malote.batch b WHERE b.partition = p.id AND b.next > p.first
                                          ORDER BY b.next DESC LIMIT 1)) AS next
  FROM malote.partition p;

-- `next` is NULL if the group has committed no offset.
CREATE VIEW malote.assignment_offset WITH (security_invoker) AS
SELECT a.*, o.next, o.is_tracked
  FROM malote.assignment a
  LEFT JOIN LATERAL (SELECT o.next, o.is_tracked FROM malote.group_offset o
                      WHERE o.consumer_group = a.consumer_group AND o.partition = a.partition
                      ORDER BY o.epoch DESC, o.serial DESC LIMIT 1) o ON true;

CREATE VIEW malote.member_lease WITH (security_invoker) AS
SELECT m.*, coalesce((SELECT h.expires_at FROM malote.heartbeat h WHERE h.member = m.id ORDER BY h.serial DESC LIMIT 1)
                     > malote.clock(), false) AND m.incarnation = malote.incarnation() AS is_alive
  FROM malote.member m;

-- The groups for which `retain` keeps an expired record. `segment` remains, because replacing a view cannot remove a column.
CREATE VIEW malote.blocking_group WITH (security_invoker) AS
SELECT DISTINCT NULL::smallint AS segment, g.name, t.name AS topic
  FROM malote.assignment_offset a JOIN malote.consumer_group g ON g.id = a.consumer_group
  JOIN malote.partition p ON p.id = a.partition JOIN malote.topic t ON t.id = p.topic
 WHERE (SELECT b.written_at FROM malote.batch b WHERE b.partition = p.id AND b.next > greatest(a.next, p.first) ORDER BY b.next LIMIT 1)
       < (SELECT malote.retention_cutoff(malote.clock()))
   AND g.name !~ '^malote-console-[0-9a-f]{12}$';
