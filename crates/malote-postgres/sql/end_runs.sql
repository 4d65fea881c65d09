-- Records that runs have ended, whatever their result.
DELETE FROM malote.run WHERE consumer = $1 AND what = ANY ($2::text[])
