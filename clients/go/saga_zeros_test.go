package malote_test

import (
	"context"
	"database/sql"
	"strings"
	"testing"
	"time"

	"malote.invalid/malote"
	"malote.invalid/malote/malotesql"
)

type (
	parcel struct {
		SKU     string `json:"sku"`
		Fragile bool   `json:"fragile,omitzero"`
	}
	account struct {
		keyed
		Verified bool     `json:"verified,omitempty"`
		Score    int      `json:"score,omitempty"`
		Note     string   `json:"note,omitempty"`
		Limit    *int     `json:"limit,omitempty"`
		Total    int      `json:"total"`
		Parcels  []parcel `json:"parcels"`
	}
	verdict struct {
		Verified bool `json:"verified"`
	}
)

func sleepIf(when malote.Condition) malote.Step { return malote.Sleep{For: time.Second, When: when} }

func warningsOf(saga malote.Saga[account]) int {
	s, log := loggedService(malotesql.Database(nil))
	malote.AddSaga(s, saga)
	return strings.Count(log.String(), "remove omitempty")
}

func TestAConditionThatMisjudgesAnOmittedZeroGetsAWarning(t *testing.T) {
	verified, score := path("state.verified?"), path("state.score?")
	for want, conditions := range [][]malote.Condition{{
		verified.Eq(true), verified.Ne(true), verified.IsUnset(), score.Gt(0), score.In(1, 2),
		path("state.limit?").Eq(0), path("state.total").Eq(0),
		malote.Any(verified.IsUnset(), verified.Eq(false)), malote.All(score.IsSet(), score.Lt(5)),
	}, {
		verified.Eq(false), verified.Ne(false), score.Lt(5), score.Gte(0), score.Gt(-1), score.In(0, 1), score.EqDecimal("0.00"),
		path("state.note?").Ne(""), score.Lt(path("state.total")), path("state.total").Gt(score),
		path("state.parcels.0.fragile?").Eq(false), malote.All(path("state.total").Gt(5), verified.Eq(false)),
	}} {
		for i, when := range conditions {
			expect(t, []int{i, warningsOf(sagaOf[account](sleepIf(when), sleepIf(when)))}, []int{i, want})
		}
	}
	expect(t, warningsOf(sagaOf[account](malote.Send{
		Name: "pack", Command: stub[line, none](), Each: "state.parcels", By: "sku",
		Fields: malote.Fields{"sku": path("part.sku")}, When: path("part.fragile?").Eq(false),
	})), 1)
}

func TestAStateWhoseZeroWouldBeMisjudgedDoesNotStart(t *testing.T) {
	ctx, wait := t.Context(), sleepIf(path("state.verified?").Eq(false))
	saga, unverified := sagaOf[account](wait), account{keyed: keyed{"o1"}}
	expectError(t, errorOf(saga.Scenario(unverified).Run(ctx)), "remove omitempty")
	expect(t, must(saga.Scenario(account{keyed: keyed{"o1"}, Verified: true}).Run(ctx)).Status, malote.SagaCompleted)
	expectError(t, sagaOf[account](sleepIf(path("state.verified").Eq(false))).Check(ctx), "remove omitempty")

	// Here, zero may stand for "no score".
	must(sagaOf[account](sleepIf(path("state.score?").Lt(5))).Scenario(unverified).Run(ctx))

	verify := malote.Send{Name: "verify", Command: stub[account, verdict]()}
	expect(t, warningsOf(sagaOf[account](verify, wait)), 0)
	verify.Optional = true
	expect(t, warningsOf(sagaOf[account](verify, wait)), 1)
	must(sagaOf[account](verify, wait).Scenario(unverified).Run(ctx))

	s, _ := loggedService(malotesql.Database(nil))
	accounts := malote.AddSaga(s, saga)
	saga.Defaults = malote.Fields{"verified": false}
	expect(t, []any{warningsOf(saga), must(saga.Scenario(unverified).Run(ctx)).Status}, []any{0, malote.SagaRunning})
	expectError(t, errorOf(accounts.Start(ctx, nil, unverified)), "remove omitempty")
}

func TestANilThatDoesNotClearItsFieldGetsOneWarning(t *testing.T) {
	type omitted struct {
		Limit *int `json:"limit,omitempty"`
	}
	type null struct {
		Limit *int `json:"limit"`
	}
	type required struct {
		Total *int `json:"total,omitempty"`
	}
	db := must(sql.Open("pgx", createDatabase(t)))
	defer db.Close()
	warnings := func(step malote.Send, limit *int, defaults malote.Fields) int {
		step.Name = "edit"
		s, log := loggedService(malotesql.Database(db))
		malote.AddSaga(s, malote.Saga[account]{Name: "trip", Version: 1, Key: "order", Defaults: defaults, Steps: []malote.Step{step}})
		for range 2 {
			must(s.TestDeliver(t.Context(), commandOf("edit", account{keyed: keyed{"t1"}, Limit: limit})))
		}
		return strings.Count(log.String(), "does not clear")
	}
	omitting, set := malote.Send{Command: stub[account, omitted]()}, new(int)
	effect := malote.EffectFunc(func(context.Context, account, string) (omitted, error) { return omitted{}, nil })
	expect(t, []int{
		warnings(omitting, set, nil),
		warnings(malote.Send{Command: effect, Pivot: true}, set, nil),
		warnings(malote.Send{Command: stub[none, omitted]()}, set, nil),
		warnings(malote.Send{Command: stub[account, null]()}, set, malote.Fields{"limit": 5}),
	}, []int{1, 1, 1, 1})
	expect(t, []int{
		warnings(omitting, nil, nil),
		warnings(malote.Send{Command: stub[account, null]()}, set, nil),
		warnings(malote.Send{Command: stub[account, required]()}, set, nil),
		warnings(malote.Send{Command: omitting.Command, Done: malote.Fields{"limit": path("reply.limit?")}}, set, nil),
	}, []int{0, 0, 0, 0})
}
