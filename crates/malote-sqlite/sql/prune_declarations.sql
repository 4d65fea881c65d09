-- Deletes the declarations of service $1 that have missed two renewals, which are $3 milliseconds apart. That is measured from the
-- previous renewal of declaration $2, so that neither a first start nor an outage deletes that of a running process.
DELETE FROM malote_declaration
 WHERE service = +$1
   AND renewed_at < (SELECT renewed_at - 2 * $3 FROM malote_declaration, malote_clock
                      WHERE service = +$1 AND id = +$2 AND renewed_at <= now - $3)
