-- Gives saga $1, which continues a lost one, the origin $2.
UPDATE malote_saga SET origin = $2 WHERE id = $1
