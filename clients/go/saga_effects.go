package malote

import (
	"context"
	"errors"
	"time"

	"malote.invalid/malote/internal/pipeline"
)

const effectKeyAttribute = "maloteeffectkey"

// EffectKey returns, in the Undo of an [EffectFunc], the idempotency key that the effect had. It identifies a call
// whose result is unknown. Return the error, so that the attempt fails.
func EffectKey(ctx context.Context) (string, error) {
	if key := Received(ctx).Attribute(effectKeyAttribute); key != "" {
		return key, nil
	}
	return "", fail("MissingEffectKey", "the effect's key is missing; only the Undo of an EffectFunc gets it, from a sidecar newer than 0.5.0")
}

// attemptEffect runs an [EffectFunc]. A success cannot be rolled back, so it is recorded however late it is.
func (s *Service[Tx]) attemptEffect(ctx context.Context, d delivery, h *handler[Tx]) error {
	event := &d.events[0]
	done, err := h.effect(event.within(ctx), event.payload(), d.key)
	if err != nil {
		return err
	}
	// The recording is never overdue: that could have the process restarted before it commits.
	ctx, d.due = context.WithoutCancel(ctx), time.Time{}
	if err = s.attemptReply(ctx, d, h, done); !errors.Is(err, errNotAdmitted) {
		return err
	}
	if err := s.replyLate(ctx, event, done); err != nil {
		return err
	}
	return errNotAdmitted
}

func (s *Service[Tx]) replyLate(ctx context.Context, event *cloudEvent, done Message) error {
	args, err := s.encode(done)
	if err != nil {
		return err
	}
	kind, data, topic := args[0], args[1], args[3]
	query := asciiQuery("SELECT malote.reply_late($1::text, $2::text, $3::text, $4::text)::text", []any{event.Token, kind, data, topic})
	err = s.db.Transact(ctx, query, func(Tx, string) error { return nil }, "")
	if pipeline.SQLState(err) != pipeline.UndefinedFunction {
		return err
	}
	s.logger().WarnContext(ctx, "malote: an effect's late success is not recorded; upgrade malote, and run `malote migrate`", "type", event.Type, "id", event.ID)
	return nil
}

// withhold postpones a refusal that the database does not accept, because an earlier attempt may still succeed.
func (s *Service[Tx]) withhold(ctx context.Context, event *cloudEvent) error {
	s.logger().WarnContext(ctx, "malote: an effect's refusal is withheld while an earlier attempt may still run", "type", event.Type, "id", event.ID)
	return &postponement{"RefusalWithheld", 10 * time.Second}
}
