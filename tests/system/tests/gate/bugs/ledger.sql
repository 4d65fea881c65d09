-- The next four payments each meet one bug, in their handler's transaction.
CREATE TABLE public.bugs (name text PRIMARY KEY, key text, planted_at timestamptz);
INSERT INTO public.bugs VALUES ('wrong amount'), ('missing entry'), ('doubled entry'), ('orphaned entry');

CREATE FUNCTION public.plant() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    bug text;
    payment text := NEW.payment_id;
BEGIN
    SELECT name INTO bug FROM public.bugs WHERE key IS NULL LIMIT 1 FOR UPDATE SKIP LOCKED;
    CASE bug
    WHEN 'wrong amount' THEN
        UPDATE entries SET amount = amount + 1 WHERE payment_id = payment AND side = NEW.side;
    WHEN 'missing entry' THEN
        DELETE FROM entries WHERE payment_id = payment;
    WHEN 'doubled entry' THEN
        INSERT INTO entries SELECT * FROM entries WHERE payment_id = payment;
    WHEN 'orphaned entry' THEN
        payment := gen_random_uuid();
        INSERT INTO entries SELECT payment, side, account, amount FROM entries WHERE payment_id = NEW.payment_id;
    ELSE
        RETURN NULL;
    END CASE;
    UPDATE public.bugs SET key = payment, planted_at = clock_timestamp() WHERE name = bug;
    RETURN NULL;
END$$;

-- They would refuse the doubled entry.
ALTER TABLE entries DROP CONSTRAINT entries_pkey, DROP CONSTRAINT entries_payment_id_account_key;
CREATE TRIGGER plant AFTER INSERT ON entries FOR EACH ROW
    WHEN (NEW.side = 'CREDIT' AND pg_trigger_depth() = 0) EXECUTE FUNCTION public.plant();
