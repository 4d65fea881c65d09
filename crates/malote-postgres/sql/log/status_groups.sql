-- Each group with its live members and its backlog. A console's offset may lie before the first record.
SELECT g.name, (SELECT count(*) FROM malote.member_lease m WHERE m.consumer_group = g.id AND m.is_alive),
       (SELECT coalesce(sum(p.next - greatest(a.next, p.first)), 0)::int8
          FROM malote.assignment_offset a JOIN malote.partition_end p ON p.id = a.partition WHERE a.consumer_group = g.id)
  FROM malote.consumer_group g ORDER BY g.name
