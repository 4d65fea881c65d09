-- Lets this instance displace its rivals.
WITH holds AS (UPDATE malote.registration SET held_by = NULL, is_copy = NULL WHERE held_by IS NOT NULL)
UPDATE malote.store_identity SET takeover_instance = ({instance}), takeover_at = malote.clock()
