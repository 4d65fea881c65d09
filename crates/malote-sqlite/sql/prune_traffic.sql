-- Rows expire after a week, except those that show that a subscription has matched.
DELETE FROM malote_traffic WHERE activity <> 'received' AND last_at < (SELECT now - 7 * 86400000 FROM malote_clock)
