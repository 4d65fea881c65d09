-- The migration of release 0.5.0.

-- Origins of sagas and operations.


-- Releases and their handlers.


-- Saga documents.


-- Proofs of starts, signals and cancellations.


-- Identities.
ALTER TABLE malote_registration ADD held_by TEXT;
ALTER TABLE malote_registration ADD is_copy INTEGER;
