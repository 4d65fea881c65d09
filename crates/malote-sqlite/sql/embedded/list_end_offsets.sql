-- Where each partition ends: the offset of its next record.
SELECT id, next FROM partition
