-- Makes {append} return each row's position, or NULL if the relay has to read it. {anchor} is three parameters.
-- Naming the column would require the SELECT privilege.
{append}
RETURNING CASE WHEN (SELECT malote.can_hand_over({anchor})) THEN currval('malote.outbox_seq_seq') END
