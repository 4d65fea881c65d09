-- Resumes consumer $1.
DELETE FROM malote.pause WHERE consumer = $1
