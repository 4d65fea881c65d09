-- The migration of release 0.5.0.

-- Origins of sagas and operations.


-- Releases and their handlers.


-- Saga documents.


-- Proofs of starts, signals and cancellations.


-- Identities.


SELECT 1;
