-- Lets the instance $1 displace its rivals.
UPDATE malote_store_identity SET takeover_instance = $1, takeover_at = (SELECT now FROM malote_clock)
