-- The next release of stock reports success, but its reservation remains.
CREATE TABLE public.bugs (name text PRIMARY KEY, key text, planted_at timestamptz);
INSERT INTO public.bugs VALUES ('skipped compensation');

CREATE FUNCTION public.plant() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
    UPDATE public.bugs SET key = NEW.order_id, planted_at = clock_timestamp() WHERE key IS NULL;
    RETURN CASE WHEN FOUND THEN OLD ELSE NEW END;
END$$;

CREATE TRIGGER plant BEFORE UPDATE ON reservations FOR EACH ROW
    WHEN (NEW.status = 'RELEASED' AND OLD.status <> 'RELEASED') EXECUTE FUNCTION public.plant();
