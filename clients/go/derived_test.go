package malote_test

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
	"malote.invalid/malote/malotesql"
)

func TestDerivedMessages(t *testing.T) {
	address := createDatabase(t)
	pool, db := must(pgxpool.New(t.Context(), address+"&pool_max_conns=1")), must(sql.Open("postgres", address))
	defer pool.Close()
	defer db.Close()
	db.SetMaxOpenConns(1)
	t.Run("Refuse rolls back with pgx", func(t *testing.T) { testRefusals(t, malotepgx.Database(pool)) })
	t.Run("Refuse rolls back with sql", func(t *testing.T) { testRefusals(t, malotesql.Database(db)) })
	t.Run("a reply can be returned or deferred", func(t *testing.T) { testExplicitReplies(t, db) })
	t.Run("an effect keeps its key", func(t *testing.T) { testEffectFunction(t, db) })
	t.Run("the highest version runs", func(t *testing.T) { testVersions(t, db) })
	t.Run("no change is lost", func(t *testing.T) { testLostChanges(t, db) })
}

func commandOf(step string, input any) malote.Message {
	return malote.Derived{Type: "trip." + step, Key: "t1", Payload: input}
}

func summarize(published []malote.Published, err error) (lines []string) {
	for _, p := range must(published, err) {
		lines = append(lines, p.Type+" "+p.Topic+" "+p.Key+" "+p.Payload)
	}
	return lines
}

const bill = `billed.v1 bills o1 {"Order":"o1"}`

func testRefusals[Tx any](t *testing.T, db malote.Database[Tx]) {
	ctx, s := t.Context(), malote.New("trips", db)
	var outcome error
	statement := "SELECT ''"
	work := func(ctx context.Context, tx Tx) (ticket, error) {
		must(0, s.Publish(ctx, tx, billed{"o1"}))
		db.Query(ctx, tx, malote.Query{SQL: statement})
		return ticket{"A"}, outcome
	}
	malote.On(s, func(context.Context, Tx, placed) error { return outcome }, malote.Emits(billed{}))
	malote.Command(s, pick{}.Replies(), func(context.Context, Tx, pick) (malote.Message, error) { return nil, outcome })
	malote.Answer(s, func(ctx context.Context, tx Tx, _ notify) (ticket, error) { return work(ctx, tx) })
	hold := func(ctx context.Context, tx Tx, _ stay) (ticket, error) { return work(ctx, tx) }
	malote.AddSaga(s, tripWith(malote.Send{Name: "hold", Command: malote.Func(hold)}))

	expect(t, summarize(s.TestDeliver(ctx, notify{ID: "t1"})), []string{bill, `guest.notify.done.v1 guests.replies.v1 t1 {"ticket":"A"}`})
	expect(t, summarize(s.TestDeliver(ctx, commandOf("hold", stay{}))), []string{bill, `trip.hold.done trip.replies t1 {"ticket":"A"}`})
	expect(t, summarize(s.TestDeliver(ctx, commandOf("hold.undo", nil))), []string{`trip.hold.undo.done trip.replies t1 {}`})

	outcome = fmt.Errorf("wrapped: %w", malote.Refuse("full"))
	for _, statement = range []string{statement, "SELECT 1/0"} {
		id := malote.ID(rand.Text())
		expect(t, summarize(s.TestDeliver(ctx, commandOf("hold", stay{}), id)), []string{`trip.hold.refused trip.replies t1 {"reason":"full"}`})
		expect(t, summarize(s.TestDeliver(ctx, commandOf("hold", stay{}), id)), nil)
		expect(t, must(s.TestDeliver(ctx, notify{ID: "t1"}))[0].Message, malote.Refused(notify{}, "full"))
	}
	for _, other := range []malote.Message{placed{"o1"}, pick{keyed: keyed{"o1"}}} {
		expectError(t, errorOf(s.TestDeliver(ctx, other)), "Refuse needs")
	}
}

func testExplicitReplies(t *testing.T, db *sql.DB) {
	ctx, s, reply := t.Context(), malote.New("trips", malotesql.Database(db)), malote.Refused(notify{}, "full")
	s.Emits(billed{})
	malote.Command(s, notify{}.Replies(), func(ctx context.Context, tx *sql.Tx, _ notify) (malote.Message, error) {
		return reply, s.Publish(ctx, tx, billed{"o1"})
	})
	expect(t, summarize(s.TestDeliver(ctx, notify{ID: "t1"})), []string{bill, `guest.notify.refused.v1 guests.replies.v1 t1 {"reason":"full"}`})
	reply = malote.Pending("r1")
	expect(t, summarize(s.TestDeliver(ctx, notify{ID: "later"})), []string{bill})

	tx, sent := must(db.Begin()), ""
	defer tx.Rollback()
	expectError(t, s.Publish(ctx, tx, malote.Done(notify{}, ticket{"A"})), "SendReply")
	expect(t, must(s.SendReply(ctx, tx, "r1", malote.Done(notify{}, ticket{"A"}))), malote.ReplySent)
	must(0, tx.QueryRow("SELECT topic || ' ' || convert_from(payload, 'UTF8') FROM malote.outbox WHERE key = 'later'").Scan(&sent))
	expect(t, sent, `guests.replies.v1 {"ticket":"A"}`)
}

func testEffectFunction(t *testing.T, db *sql.DB) {
	ctx, s, id := t.Context(), malote.New("trips", malotesql.Database(db)), malote.ID(rand.Text())
	var keys []string
	outcomes := []error{errors.New("unreachable"), nil, malote.Refuse("declined")}
	malote.AddSaga(s, tripWith(malote.Send{Name: "charge", Pivot: true, Command: malote.EffectFunc(func(_ context.Context, _ none, key string) (ticket, error) {
		expect(t, db.Stats().InUse, 0)
		keys = append(keys, key)
		return ticket{key}, outcomes[len(keys)-1]
	})}))
	expect(t, errorOf(s.TestDeliver(ctx, commandOf("charge", nil), id)), outcomes[0])
	expect(t, summarize(s.TestDeliver(ctx, commandOf("charge", nil), id)), []string{`trip.charge.done trip.replies t1 {"ticket":"` + keys[0] + `"}`})
	expect(t, summarize(s.TestDeliver(ctx, commandOf("charge", nil))), []string{`trip.charge.refused trip.replies t1 {"reason":"declined"}`})
	expect(t, keys[2] == keys[0], false)
}

func testVersions(t *testing.T, db *sql.DB) {
	price := func(_ context.Context, _ *sql.Tx, t trip) (cost[int], error) {
		return cost[int]{t.Cents * t.Nights}, nil
	}
	old, next := tripWith(malote.Send{Name: "price", Command: stub[stay, none]()}), tripWith(malote.Send{Name: "price", Command: malote.Func(price), Undo: []malote.Undo{{Command: stub[stay, ticket]()}}})
	next.Version, next.Defaults = 2, malote.Fields{"cents": 7}
	var declarations []string
	for _, sagas := range [][2]malote.Saga[trip]{{old, next}, {next, old}} {
		s := malote.New("trips", malotesql.Database(db))
		malote.AddSaga(s, sagas[0])
		malote.AddSaga(s, sagas[1])
		expect(t, must(s.TestDeliver(t.Context(), commandOf("price", trip{ID: "t1", Nights: 2})))[0].Payload, `{"cents":14}`)
		expect(t, must(s.TestDeliver(t.Context(), commandOf("price.undo", stay{2})))[0].Payload, `{"ticket":""}`)
		declarations = append(declarations, string(s.Declaration()))
	}
	expect(t, declarations[0], declarations[1])
}

func testLostChanges(t *testing.T, db *sql.DB) {
	run := func(function malote.SagaCommand) error {
		s, saga := malote.New("trips", malotesql.Database(db)), sagaOf[basket](malote.Send{Name: "edit", Command: function})
		saga.Name = "trip"
		malote.AddSaga(s, saga)
		return errorOf(s.TestDeliver(t.Context(), commandOf("edit", basket{keyed: keyed{"t1"}, Lines: []line{{"tea"}}, Insured: true, GiftNote: new(string)})))
	}
	editing := func(edit func(*basket)) malote.SagaCommand {
		return malote.Func(func(_ context.Context, _ *sql.Tx, b basket) (basket, error) { edit(&b); return b, nil })
	}
	expect(t, run(editing(func(b *basket) { b.Lines[0].SKU, b.GiftNote = "jam", nil })), nil)
	expect(t, run(stub[basket, sql.Result]()), nil)
	expectError(t, run(editing(func(b *basket) { b.Order = "t2" })), "changed the saga's key")
	expectError(t, run(editing(func(b *basket) { b.Insured = false })), "cleared insured")
	expectError(t, run(malote.Func(func(_ context.Context, _ *sql.Tx, b basket) (none, error) {
		b.Lines[0].SKU = "jam"
		return none{}, nil
	})), "changed lines in its input")
}
