CREATE TRIGGER record_reassignment AFTER UPDATE OR DELETE ON malote.assignment EXECUTE FUNCTION malote.record_reassignment();
CREATE TRIGGER advance_sequences BEFORE INSERT ON malote.topic EXECUTE FUNCTION malote.advance_sequences();
CREATE TRIGGER advance_sequences BEFORE INSERT ON malote.consumer_group EXECUTE FUNCTION malote.advance_sequences();
