-- Removes what relays of other names have left: the one that has just taken the lease goes on from there. $1: relay.
DELETE FROM malote_relay WHERE $1 NOT LIKE 'janitor %' AND name <> $1 AND name NOT LIKE 'janitor %'
