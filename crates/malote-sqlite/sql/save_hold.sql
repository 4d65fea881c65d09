-- Records a confirmed conflict of service $1 on transport $2.
UPDATE malote_registration SET held_by = $3, is_copy = $4 WHERE service = $1 AND transport_id = $2
