-- Lets this instance displace its rivals.
UPDATE malote.store_identity SET takeover_instance = ({instance}), takeover_at = malote.clock()
