-- Replaces the name ?2 in the event ?1 by the number of its erasure ?3. An operation's ID may contain a key too.
UPDATE event
   SET key = iif(key = ?2, '(erased ' || ?3 || ')', key),
       correlation = iif(correlation = ?2, '(erased ' || ?3 || ')', correlation), operation = NULL
 WHERE n = ?1
