-- Removes what is written down under names that begin with $1, but for those in $2: [[name, value], …].
DELETE FROM malote_setting
 WHERE substr(name, 1, length($1)) = $1 AND name NOT IN (SELECT value ->> 0 FROM json_each($2))
