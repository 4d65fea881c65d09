-- Lets $1 start as a new consumer.
INSERT INTO malote_consumer_name (consumer) VALUES ($1) ON CONFLICT (consumer) DO UPDATE SET successor = NULL
