-- The holds that apply to service $1, as JSON. Apart from load_identity.sql, which also runs on the schema of 0.4.0.
SELECT json_group_array(json_object('transport', transport_id, 'rival', held_by, 'is_copy', json(iif(is_copy, 'true', 'false'))))
  FROM malote_registration WHERE held_by IS NOT NULL AND (is_copy OR service = +$1)
