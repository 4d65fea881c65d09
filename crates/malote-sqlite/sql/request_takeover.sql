-- Lets the instance $1 displace its rivals.
UPDATE malote_registration SET held_by = NULL, is_copy = NULL WHERE held_by IS NOT NULL;
UPDATE malote_store_identity SET takeover_instance = $1, takeover_at = (SELECT now FROM malote_clock)
