-- Removes the holds that apply to service $1 on transport $2, where it is active.
UPDATE malote_registration SET held_by = NULL, is_copy = NULL WHERE transport_id = $2 AND held_by IS NOT NULL AND (is_copy OR service = $1)
