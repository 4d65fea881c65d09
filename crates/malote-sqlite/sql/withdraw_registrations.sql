-- The rows stay, because they list the store's consumer groups.
UPDATE malote_registration SET withdrawn = true WHERE service = +$1 AND consumes = +$2 AND NOT withdrawn
