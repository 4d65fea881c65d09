-- Sets the retention.
UPDATE malote.log SET retention = {microseconds} * interval '1 microsecond'
