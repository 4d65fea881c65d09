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
		verified.Eq(true), verified.IsUnset(), path("state.limit?").Eq(0), path("state.total").Eq(0),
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

func TestTheCheckNamesTheFixForAnOmittedZero(t *testing.T) {
	saga := sagaOf[account](sleepIf(path("state.verified").Eq(false)))
	expectError(t, saga.Check(t.Context()), "remove omitempty")
	saga.Defaults = malote.Fields{"verified": false}
	expect(t, []any{warningsOf(saga), saga.Check(t.Context())}, []any{0, nil})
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
