-- The commit guard of handlers.
CREATE CONSTRAINT TRIGGER require_transaction AFTER INSERT OR UPDATE ON malote.inbox DEFERRABLE INITIALLY DEFERRED
    FOR EACH ROW WHEN (current_setting('malote_admission.statement', true) <> '') EXECUTE FUNCTION malote.require_transaction();

-- The commit guard of requests. It shares the inbox's function, which check_handover.sql knows to be harmless.
CREATE CONSTRAINT TRIGGER require_transaction AFTER INSERT OR UPDATE OF lease_until ON malote.idempotency DEFERRABLE INITIALLY DEFERRED
    FOR EACH ROW WHEN (current_setting('malote_admission.awaits', true) = 'finish_request') EXECUTE FUNCTION malote.require_transaction();

-- The empty topic marks an operation that awaits its reply.
CREATE CONSTRAINT TRIGGER require_reply AFTER INSERT ON malote.operation DEFERRABLE INITIALLY DEFERRED
    FOR EACH ROW WHEN (NEW.topic = '') EXECUTE FUNCTION malote.require_reply();

-- Claims reset first_at, and settling an attempt sets it. So a run that ends with first_at unchanged was released, by this or
-- an earlier release, and may have been cut off during its call.
CREATE TRIGGER clear_uncalled BEFORE UPDATE OF begun ON malote.parked FOR EACH ROW
  WHEN (OLD.uncalled AND NEW.begun < OLD.begun AND (OLD.begun > 1 OR NEW.first_at IS NOT DISTINCT FROM OLD.first_at))
  EXECUTE FUNCTION malote.clear_uncalled();

-- A trigger, so that an earlier release's erasure removes the detail too.
CREATE TRIGGER erase_failure_detail BEFORE UPDATE OF key ON malote.dead FOR EACH ROW
  WHEN (NEW.key IS NULL AND NEW.failure_detail IS NOT NULL) EXECUTE FUNCTION malote.erase_failure_detail();

-- An earlier release changes `owner` without `seek_owner`.
CREATE TRIGGER report_ignored_seek AFTER UPDATE OF owner ON malote.consumer_offset FOR EACH ROW
  WHEN (NEW.owner <> 0 AND NEW.owner IS DISTINCT FROM NEW.seek_owner) EXECUTE FUNCTION malote.report_ignored_seek();
