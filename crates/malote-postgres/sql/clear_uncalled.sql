-- A failover may have lost the trace of a call. Locked rows are being claimed or settled; waiting for them could deadlock.
UPDATE malote.parked SET uncalled = false
 WHERE n IN (SELECT n FROM malote.parked WHERE consumer = $1 AND uncalled FOR NO KEY UPDATE SKIP LOCKED)
