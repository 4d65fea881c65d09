-- Removes the incidents whose ids are in the JSON array $1. The audit log keeps what they said.
DELETE FROM malote_incident WHERE id IN (SELECT value FROM json_each($1)) RETURNING id, at, kind, service, topic, detail
