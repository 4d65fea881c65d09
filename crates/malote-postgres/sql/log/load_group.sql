-- The group of member $1, its state, and the time in microseconds.
SELECT consumer_group, malote.group_state(consumer_group), (extract(epoch FROM malote.clock()) * 1e6)::int8
  FROM malote.member WHERE id = $1
