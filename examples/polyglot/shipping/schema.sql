-- The tables of the service in Rust, so that either can run on them.
\ir ../../orders/schema/refused.sql
\ir ../../orders/schema/shipping.sql
