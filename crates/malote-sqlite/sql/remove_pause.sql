-- Resumes consumer $1.
DELETE FROM malote_pause WHERE consumer = +$1
