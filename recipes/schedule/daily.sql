SELECT malote.publish('report.due.v1', json_build_object('day', day), key => 'daily',
                      id => to_char(day, 'YYYY-MM-DD'), headers => '{"source": "reports"}')
FROM generate_series(28, 0, -1) AS age,
     -- every day at 06:00 in Lisbon
     CAST(now() AT TIME ZONE 'Europe/Lisbon' - interval '06:00' - age * interval '1 day' AS date) AS day
WHERE day >= '2027-03-01' -- the first occurrence
ORDER BY day;
