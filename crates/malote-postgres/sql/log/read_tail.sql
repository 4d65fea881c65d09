-- If the incarnation is $1: the batches of the partitions $2 between the offsets $3 and $4, except those with more than
-- $5 bytes for each record. It needs the planner settings of the control connection.
SELECT b.*
  FROM (SELECT unnest($2::int8[]), unnest($3::int8[]), unnest($4::int8[])) AS asked (id, low, high),
       LATERAL (SELECT partition, first, next, keys, headers, payloads FROM malote.batch
                 WHERE partition = id AND next > low AND next <= high AND first >= low AND bytes <= (next - first) * $5
                 ORDER BY next) b
 WHERE malote.incarnation() = $1
