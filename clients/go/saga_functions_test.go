package malote_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"os"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"malote.invalid/malote"
	"malote.invalid/malote/malotesql"
)

type (
	none = malote.None
	trip struct {
		ID     string `json:"id"`
		Nights int    `json:"nights"`
		Cents  int    `json:"cents,omitempty"`
		Ticket string `json:"ticket,omitempty"`
	}
	tripID struct {
		ID string `json:"id"`
	}
	stay struct {
		Nights int `json:"nights"`
	}
	cost[T any] struct {
		Cents T `json:"cents"`
	}
	discount struct {
		Cents int `json:"cents,omitempty"`
	}
	ticket struct {
		Ticket string `json:"ticket"`
	}
	notify struct {
		malote.Returns[ticket]
		ID string `json:"id"`
	}
)

func (notify) MessageType() string  { return "guest.notify.v1" }
func (notify) MessageTopic() string { return "guests.v1" }
func (n notify) MessageKey() string { return n.ID }

func stub[In, Out any]() malote.SagaCommand {
	return malote.Func(func(context.Context, *sql.Tx, In) (zero Out, _ error) { return zero, nil })
}

func tripWith(steps ...malote.Step) malote.Saga[trip] {
	return malote.Saga[trip]{Name: "trip", Version: 1, Key: "id", Defaults: malote.Fields{"cents": 0}, Steps: steps}
}

var external = malote.EffectFunc(func(context.Context, trip, string) (none, error) { return none{}, nil })

// The saga of clients/conformance/functions.saga.json.
var booking = tripWith(
	malote.Send{Name: "hold", Command: stub[trip, sql.Result](), Undo: []malote.Undo{{Command: stub[trip, none]()}}},
	malote.Send{Name: "price", Command: stub[stay, cost[int]]()},
	malote.Send{Name: "charge", Command: external, Pivot: true},
	malote.Send{Command: notify{}},
)

func TestFunctionsGiveTheDocumentOfTheOtherBuilders(t *testing.T) {
	expect(t, exactly(booking.Document()), exactly(must(os.ReadFile("../conformance/functions.saga.json"))))
	s := malote.New("trips", malotesql.Database(nil))
	malote.AddSaga(s, booking)
	type answer struct {
		Type          string
		Transactional bool
	}
	var declared struct{ Answers []answer }
	must(0, json.Unmarshal(s.Declaration(), &declared))
	expect(t, declared.Answers, []answer{{"trip.charge", false}, {"trip.hold", true}, {"trip.hold.undo", true}, {"trip.price", true}, {"trip.price.undo", true}})
}

func TestFunctionsAssignAllFieldsButTheKey(t *testing.T) {
	saga := tripWith(malote.Send{Command: notify{}, Pivot: true}, malote.Send{Name: "add night", Command: stub[trip, trip]()})
	step := exactly(saga.Document())["steps"].([]any)[1].(map[string]any)
	want := exactly([]byte(`{"nights": "reply.nights", "cents": "reply.cents?", "ticket": {"nullable": "reply.ticket"}}`))
	expect(t, []any{step["send"], step["done"], step["undo"]}, []any{"trip.add-night", want, nil})
}

func TestFunctionsWithMistakesAreNotRegistered(t *testing.T) {
	plain := stub[trip, none]()
	for want, step := range map[string]malote.Send{
		"needs a Name":          {Command: plain},
		"two steps use":         {Name: "first.undo", Command: plain},
		"reads sku":             {Name: "a", Command: stub[line, none]()},
		"returns sku":           {Name: "a", Command: stub[trip, line]()},
		"cannot be copied":      {Name: "a", Command: stub[trip, cost[string]]()},
		"change the saga's key": {Name: "a", Command: stub[trip, tripID]()},
		"must take it too":      {Name: "a", Command: stub[stay, trip]()},
		"struct values":         {Name: "a", Command: stub[*trip, none]()},
		"export it":             {Name: "a", Command: stub[trip, struct{ cents int }]()},
		"remove Key":            {Name: "a", Command: plain, Key: "nights"},
		"both be commands":      {Command: notify{}, Undo: []malote.Undo{{Command: plain}}},
		"both Func":             {Name: "a", Command: plain, Undo: []malote.Undo{{Command: external}}},
		"one Undo":              {Name: "a", Command: plain, Undo: []malote.Undo{{Command: plain}, {Command: plain}}},
		"pass the part":         {Name: "a", Command: plain, Each: "state.lines"},
		"would be lost":         {Name: "a", Command: stub[line, stay](), Each: "state.lines", Fields: malote.Fields{"sku": path("part")}},
		"takes pgx.Tx":          {Name: "a", Command: malote.Func(func(context.Context, pgx.Tx, trip) (none, error) { return none{}, nil })},
		"remove omitempty":      {Name: "a", Command: stub[trip, discount]()},
		"part to its Undo":      {Name: "a", Command: stub[line, none](), Each: "state.lines", Fields: malote.Fields{"sku": path("part")}, Undo: []malote.Undo{{Command: plain}}},
		"version 1 needs":       {Name: "hold", Command: plain},
	} {
		t.Run(want, func(t *testing.T) {
			defer func() { expectError(t, recover(), want) }()
			s, next := malote.New("trips", malotesql.Database(nil)), tripWith(malote.Send{Name: "first", Command: plain}, step)
			next.Version = 2
			malote.AddSaga(s, booking)
			malote.AddSaga(s, next)
		})
	}
}

func TestScenariosAnswerFunctionsByName(t *testing.T) {
	ctx, held := t.Context(), booking.Scenario(trip{ID: "t1", Nights: 2}).Done("hold", nil)
	priced := held.Done("price", cost[int]{5})
	result := must(priced.Done("charge", nil).Reply(malote.Done(notify{}, ticket{"A"})).Run(ctx))
	expect(t, []any{result.Status, result.State, result.Sent[1].(malote.Derived).Payload}, []any{malote.SagaCompleted, trip{"t1", 2, 5, "A"}, stay{2}})

	result = must(priced.Refuse("charge", "declined").Done("hold.undo", nil).Run(ctx))
	expect(t, []any{result.Status, len(result.Sent)}, []any{malote.SagaCompensated, 4})
	expectError(t, result.Reason, "declined")

	stuck := held.Advance(time.Hour)
	expect(t, must(stuck.Run(ctx)).Status, malote.SagaStuck)
	expect(t, must(stuck.Cancel().Done("hold.undo", nil).Run(ctx)).Status, malote.SagaCompensated)
}

func TestScenariosAnswerAFunctionForEachPart(t *testing.T) {
	saga := sagaOf[basket](malote.Send{
		Name: "pick", Command: stub[line, ticket](), Each: "state.lines", By: "sku",
		Fields: malote.Fields{"sku": path("part.sku")}, Done: malote.Fields{"bins[part]": path("reply.ticket")},
	}, malote.WaitFor{Signal: approved{}, Within: time.Hour})
	picked := saga.Scenario(basket{keyed: keyed{"o1"}, Lines: []line{{"tea"}, {"jam"}}}).Done("pick#jam", ticket{"J"}).Done("pick#tea", ticket{"T"})
	result := must(picked.Advance(72 * time.Hour).Run(t.Context()))
	expect(t, []any{result.Status, result.State.Bins}, []any{malote.SagaCompensated, map[string]string{"tea": "T", "jam": "J"}})
}

func TestParallelFunctionsCannotReturnTheState(t *testing.T) {
	defer func() { expectError(t, recover(), "would overwrite") }()
	tripWith(malote.Parallel{malote.Send{Name: "a", Command: stub[trip, trip]()}}).Document()
}

func TestEmptyCompensationsOmitUnsetFields(t *testing.T) {
	saga := tripWith(
		malote.Send{Name: "a", Command: stub[ticket, none](), When: path("state.ticket").IsSet()},
		malote.Send{Name: "b", Command: stub[trip, trip]()},
	)
	step := exactly(saga.Document())["steps"].([]any)[0].(map[string]any)
	expect(t, step["undo"].([]any), []any{exactly([]byte(`{"send": "trip.a.undo", "fields": {"ticket": "state.ticket?"}}`))})
	must(0, saga.Check(t.Context()))
	s := malote.New("trips", malotesql.Database(nil))
	malote.AddSaga(s, saga)
	var declared struct {
		Answers []struct{ Schema struct{ Required []string } }
	}
	must(0, json.Unmarshal(s.Declaration(), &declared))
	expect(t, []int{len(declared.Answers[0].Schema.Required), len(declared.Answers[1].Schema.Required)}, []int{1, 0})
}
