-- A circuit breaker parks messages with the class `suspended`, and claims them by type. Earlier releases retry them when their
-- lanes are due.

CREATE INDEX malote_parked_suspended ON malote_parked (consumer, type, n) WHERE class = 'suspended';
