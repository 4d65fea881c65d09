-- Removes the incidents $1. The audit log keeps what they said.
DELETE FROM malote.incident WHERE id = ANY ($1) RETURNING id, at, kind, service, topic, detail
