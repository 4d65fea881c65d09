package malote

import (
	"context"
	"slices"
	"time"
)

const firstPause, longestPause = 10 * time.Millisecond, 250 * time.Millisecond

const explanationInterval = time.Minute

const explainWait = "to_json(coalesce(malote.explain_wait($1::text, $2::text, $3::text), ''))"

type waitSettings struct{ step *string }

// A WaitOption configures [Sagas.Wait].
type WaitOption func(*waitSettings)

// UntilStep also ends the wait once the saga has passed that step.
func UntilStep(name string) WaitOption {
	return func(s *waitSettings) { s.step = &name }
}

// Wait polls until the saga has ended, and holds no connection in between. Call it after the start has committed.
//
// It returns the last instance that it has read, also when the limit has passed, so inspect its Status or Passed.
// That is nil if the key is still unknown. If ctx ends first, Wait returns its error. If the limit passes while a step
// cannot be delivered, the log gets the cause.
//
// Wait refuses the context of a handler, a step or an idempotent route, but cannot notice a transaction of your own.
func (s *Sagas[Tx, S]) Wait(ctx context.Context, key string, limit time.Duration, options ...WaitOption) (*SagaInstance[S], error) {
	var until waitSettings
	for _, apply := range options {
		apply(&until)
	}
	if until.step != nil && !s.built.hasStep(*until.step) {
		var choices []string
		for _, m := range s.built.members {
			choices = append(choices, m.name)
		}
		return nil, fail("UnknownStep", "the saga %s has no step %q; choose from %q", s.name, *until.step, choices)
	}
	if current, ok := ctx.Value(scopeKey{}).(*scope); ok && !current.isOver.Load() {
		return nil, fail("WrongTransaction", "Wait cannot run in a handler, a step or an idempotent route, whose start would not have committed; "+
			"wait after the commit, or use Read")
	}
	deadline := time.Now().Add(limit)
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		isLast := !time.Now().Before(deadline)
		var instance *SagaInstance[S]
		if err := s.service.queryJSON(ctx, &instance, readSaga, s.service.name, s.name, key); err != nil {
			return nil, err
		}
		if instance != nil && until.step != nil && instance.Passed == nil {
			return nil, fail("OutdatedSchema", "UntilStep needs a newer database; upgrade malote, and migrate the schema with `malote migrate`")
		}
		if instance != nil && until.isOver(instance.Status, s.passed(instance)) {
			return s.complete(instance), nil
		}
		if isLast {
			if instance != nil {
				s.explain(ctx, key, instance.ID)
			}
			return s.complete(instance), nil
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(min(pause, time.Until(deadline))):
		}
	}
}

// explain logs why a saga has not advanced, at most once in each interval.
func (s *Sagas[Tx, S]) explain(ctx context.Context, key, id string) {
	now := time.Now()
	if last := s.explainedAt.Load(); last != nil && now.Sub(*last) < explanationInterval {
		return
	}
	var why string
	// The caller has its result, and an older schema lacks the function.
	if err := s.service.queryJSON(ctx, &why, explainWait, s.service.name, s.name, key); err != nil || why == "" {
		return
	}
	s.explainedAt.Store(&now)
	s.service.logger().WarnContext(ctx, "a wait for a saga has expired: "+why, "saga", s.name, "id", id)
}

func (s waitSettings) isOver(status SagaStatus, passed []string) bool {
	hasEnded := status == SagaCompleted || status == SagaCompensated || status == SagaAbandoned
	return hasEnded || s.step != nil && slices.Contains(passed, *s.step)
}
