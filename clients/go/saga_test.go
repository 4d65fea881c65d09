package malote_test

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"malote.invalid/malote"
	"malote.invalid/malote/malotesql"
)

func expect[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func expectError(t *testing.T, got any, want string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(got), want) {
		t.Errorf("got %v, want an error with %q", got, want)
	}
}

func exactly(text []byte) (tree map[string]any) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	must(0, decoder.Decode(&tree))
	return tree
}

func TestDocumentsEqualThoseOfTheOtherBuilders(t *testing.T) {
	expect(t, exactly(purchase.Document()), exactly(must(os.ReadFile("../../examples/purchase/purchase.saga.json"))))
	s := malote.New("shop", malotesql.Database(nil))
	malote.AddSaga(s, features)
	declaration := exactly(s.Declaration())
	expect[any](t, declaration["sagas"], []any{exactly(must(os.ReadFile("../conformance/features.saga.json")))})
	schemaOfCharge := declaration["emits"].([]any)[0].(map[string]any)["schema"].(map[string]any)
	expect[any](t, schemaOfCharge["required"], []any{"total", "price", "currency", "order"})
}

func TestADocumentDoesNotDependOnTheOrderOfMaps(t *testing.T) {
	type state struct {
		Order string `json:"order"`
		Bin   string `json:"bin"`
	}
	// only the first end event says that it wants the initial value, not that of the reply
	saga := malote.Saga[state]{
		Name: "ends", Version: 1, Key: "order",
		Steps: []malote.Step{malote.WaitFor{Signal: picked{}, Within: time.Hour}},
		OnEnd: map[malote.SagaStatus]malote.EndEvent{
			malote.SagaAbandoned: {Event: picked{}, Fields: malote.Fields{"bin": path("state.bin")}},
			malote.SagaCompleted: {Event: picked{}},
		},
	}
	for range 100 {
		expect(t, saga.Document(), saga.Document())
		expect(t, features.Document(), features.Document())
	}
}

func TestScenariosRunOnVirtualTime(t *testing.T) {
	ctx, o1 := t.Context(), keyed{"o1"}
	start := features.Scenario(basket{keyed: o1, Amount: 1<<53 + 1, Price: "10.10", Lines: []line{{"tea"}}}).ReplyTo("pick", picked{o1, "b7"})
	expect(t, must(start.Advance(47*time.Hour).Run(ctx)).Waiting, []string{"approval"})
	expect[any](t, must(start.Advance(48 * time.Hour).Run(ctx)).Sent[1], unpick{o1, "tea", "b7"})
	expect(t, must(start.Cancel().Reply(done{o1}).Run(ctx)).Published, []malote.Message{ended{o1, "CANCELLED"}})

	paid := start.Signal(approved{o1, "ana"}).Reply(done{o1}).Reply(done{o1})
	result := must(paid.Run(ctx))
	expect(t, result.Status, malote.SagaCompleted)
	expect(t, result.State.Approver, "ana")
	expect[any](t, result.Sent[2], charge{keyed: o1, Total: 1<<53 + 1, Price: "10.10", Currency: "EUR"})
	expect[any](t, must(paid.Compensate().Run(ctx)).Sent[3], claim{o1})
	_, err := start.Reply(done{o1}).Run(ctx)
	expectError(t, err, "done.v1")
}

func TestAMistakeIsFoundBeforeTheSagaRuns(t *testing.T) {
	with := func(steps ...malote.Step) malote.Saga[basket] {
		return malote.Saga[basket]{Name: "wrong", Version: 1, Key: "order", Steps: steps}
	}
	for want, saga := range map[string]malote.Saga[basket]{
		"needs currency":     with(malote.Send{Command: charge{}}),
		`JSON name "Order"`:  with(malote.Send{Command: refund{}, Fields: malote.Fields{"Order": 1}}),
		"write malote.Path":  with(malote.Send{Command: refund{}, Fields: malote.Fields{"order": "state.order"}}),
		"a value of Fields":  with(malote.Send{Command: refund{}, Fields: malote.Fields{"order": []any{path("state.order")}}}),
		"type of refusal":    with(malote.Send{Command: refund{}, Refused: malote.Fields{"ending": "A"}}),
		"whole milliseconds": with(malote.Send{Command: refund{}, Within: 30}),
		"Signal and Within":  with(malote.WaitFor{Signal: approved{}}),
		"the Key":            {Key: "Order"},
		"omitempty":          {Key: "order", Defaults: malote.Fields{"amount": 1}},
	} {
		func() {
			defer func() { expectError(t, recover(), want) }()
			saga.Document()
		}()
	}
	expect(t, with(malote.Sleep{For: time.Second}).Check(t.Context()), nil)
	expectError(t, with(malote.Send{Command: refund{}}, malote.Send{Command: claim{}, Pivot: true}).Check(t.Context()), "compensation")
}

func TestReadToleratesAnotherVersion(t *testing.T) {
	ctx, db := t.Context(), must(sql.Open("postgres", createDatabase(t)))
	defer db.Close()
	s := malote.New("shop", malotesql.Database(db))
	old := malote.AddSaga(s, malote.Saga[keyed]{Name: "features", Version: 1, Key: "order", Steps: []malote.Step{malote.Sleep{For: time.Second}}})
	current := malote.AddSaga(s, features)
	malote.On(s, func(ctx context.Context, tx *sql.Tx, e placed) error {
		_, err := old.Start(ctx, tx, keyed(e))
		return err
	})
	expect(t, s.TestStoreSagas(ctx), nil)
	expect(t, len(must(s.TestDeliver(ctx, placed{"old"}))), 0)

	tx := must(db.Begin())
	defer tx.Rollback()
	instance := must(current.Read(ctx, tx, "old"))
	expect(t, []any{instance.Version, instance.State == nil, instance.StateJSON}, []any{1, true, `{"order":"old"}`})
	_, err := current.Cancel(ctx, tx, "unknown", "")
	expect(t, errors.Is(err, malote.ErrNotFound), true)
}
