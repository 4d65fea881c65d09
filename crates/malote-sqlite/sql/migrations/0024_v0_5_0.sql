-- The migration of release 0.5.0.

-- Origins of sagas and operations.


-- Releases and their handlers.
ALTER TABLE malote_release ADD COLUMN commands TEXT;
ALTER TABLE malote_release ADD COLUMN resumed_at INTEGER;
ALTER TABLE malote_release ADD COLUMN given_up TEXT;
ALTER TABLE malote_release ADD COLUMN given_up_at INTEGER;


-- Saga documents.


-- Proofs of starts, signals and cancellations.


-- Identities.
ALTER TABLE malote_registration ADD held_by TEXT;
ALTER TABLE malote_registration ADD is_copy INTEGER;
