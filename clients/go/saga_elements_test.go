package malote_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"malote.invalid/malote"
	"malote.invalid/malote/malotesql"
)

type cart struct {
	Order string            `json:"order"`
	Lines []line            `json:"lines"`
	Bins  map[string]string `json:"bins,omitempty"`
	Extra any               `json:"extra,omitempty"`
}

func eachStub[In, E, Out any]() malote.SagaCommand {
	return malote.EachFunc(func(context.Context, *sql.Tx, In, E) (zero Out, _ error) { return zero, nil })
}

func undoneBy(command malote.SagaCommand) []malote.Undo { return []malote.Undo{{Command: command}} }

// jsonAt returns the part of the JSON at that path of names and indexes.
func jsonAt(text []byte, path ...any) string {
	var tree any = exactly(text)
	for _, segment := range path {
		if index, ok := segment.(int); ok {
			tree = tree.([]any)[index]
		} else {
			tree = tree.(map[string]any)[segment.(string)]
		}
	}
	return string(must(json.Marshal(tree)))
}

// openPool returns a pool on a new database.
func openPool(t *testing.T) malote.Database[*sql.Tx] {
	db := must(sql.Open("postgres", createDatabase(t)))
	t.Cleanup(func() { db.Close() })
	return malotesql.Database(db)
}

func derivedEvent(kind, payload string) malote.Derived {
	return malote.Derived{Type: kind, Key: "o1", Payload: json.RawMessage(payload)}
}

// expectRefusals registers each saga with a service of its own.
func expectRefusals[S any](t *testing.T, sagas map[string]malote.Saga[S]) {
	for want, saga := range sagas {
		t.Run(want, func(t *testing.T) {
			defer func() { expectError(t, recover(), want) }()
			malote.AddSaga(malote.New("shop", malotesql.Database(nil)), saga)
		})
	}
}

func TestAnElementIsAFieldOfThePayload(t *testing.T) {
	for want, step := range map[string]malote.Send{
		`{"by_position":true,"in":"state.lines"}`: {Command: eachStub[keyed, line, none](), Each: "state.lines"},
		`{"by":"sku","in":"state.lines"}`:         {Command: eachStub[keyed, line, none](), Each: "state.lines", By: "sku"},
		`{"by":"sku","in":"state.extra.lines"}`:   {Command: eachStub[keyed, line, none](), Each: "state.extra.lines", By: "sku"},
		`{"in":"state.bins"}`:                     {Command: eachStub[keyed, string, none](), Each: "state.bins"},
	} {
		step.Name = "pick"
		s, _ := loggedService(malotesql.Database(nil))
		malote.AddSaga(s, sagaOf[cart](step))
		document, declaration := sagaOf[cart](step).Document(), s.Declaration()
		const fields = `{"malote_element":"part","order":"state.order"}`
		expect(t, jsonAt(document, "steps", 0, "each"), want)
		expect(t, jsonAt(document, "steps", 0, "fields"), fields)
		expect(t, jsonAt(document, "steps", 0, "undo", 0, "fields"), fields)
		for _, entry := range [][]any{{"answers", 0}, {"answers", 1}, {"emits", 0}} {
			expect(t, jsonAt(declaration, append(entry, "schema", "required")...), `["order","malote_element"]`)
		}
	}
}

func TestFunctionsAndTheirUndosGetTheElement(t *testing.T) {
	var got []any
	s, _ := loggedService(openPool(t))
	pick := malote.EachFunc(func(_ context.Context, _ *sql.Tx, c cart, l line) (none, error) {
		got = []any{c.Order, l}
		return none{}, nil
	})
	book := malote.EachEffectFunc(func(_ context.Context, c keyed, l line, key string) (none, error) {
		got = []any{c.Order, l}
		expect(t, key != "", true)
		return none{}, nil
	})
	malote.AddSaga(s, sagaOf[cart](
		malote.Send{Name: "pick", Command: pick, Undo: undoneBy(pick), Each: "state.lines"},
		malote.Send{Name: "book", Command: book, Undo: undoneBy(book), Each: "state.lines"},
	))
	for _, kind := range []string{"fields.pick", "fields.pick.undo", "fields.book", "fields.book.undo"} {
		got = nil
		_, err := s.TestDeliver(t.Context(), derivedEvent(kind, `{"order":"o1","lines":[],"malote_element":{}}`))
		expectError(t, err, "malote_element.sku is missing")
		must(s.TestDeliver(t.Context(), derivedEvent(kind, `{"order":"o1","lines":[],"malote_element":{"sku":"tea"}}`)))
		expect(t, got, []any{"o1", line{"tea"}})
	}
}

func TestAChangedElementGetsOneWarning(t *testing.T) {
	type pointers struct {
		Order string  `json:"order"`
		Lines []*line `json:"lines"`
	}
	s, log := loggedService(openPool(t))
	edit := malote.EachFunc(func(_ context.Context, _ *sql.Tx, _ keyed, l *line) (none, error) {
		l.SKU = "jam"
		return none{}, nil
	})
	malote.AddSaga(s, sagaOf[pointers](malote.Send{Name: "edit", Command: edit, Each: "state.lines"}))
	var warnings []int
	for _, sku := range []string{"jam", "tea", "tea"} {
		must(s.TestDeliver(t.Context(), derivedEvent("fields.edit", `{"order":"o1","malote_element":{"sku":"`+sku+`"}}`)))
		warnings = append(warnings, strings.Count(log.String(), "changed its element"))
	}
	expect(t, warnings, []int{0, 1, 1})
}

func TestARepeatedElementIsAPartOfItsOwn(t *testing.T) {
	saga := sagaOf[cart](
		malote.Send{Name: "pick", Command: eachStub[cart, line, ticket](), Each: "state.lines", Done: malote.Fields{"bins[part]": path("reply.ticket")}},
		malote.WaitFor{Signal: approved{}, Within: time.Hour},
	)
	expect(t, saga.Check(t.Context()), nil)
	picked := saga.Scenario(cart{Order: "o1", Lines: []line{{"tea"}, {"tea"}}}).Done("pick#1", ticket{"B"}).Done("pick#0", ticket{"A"})
	result := must(picked.Cancel().Run(t.Context()))
	expect(t, []any{result.Status, result.State.Bins}, []any{malote.SagaCompensated, map[string]string{"0": "A", "1": "B"}})
}

func TestMistakesWithElementsAreRefused(t *testing.T) {
	type reserved struct {
		Element line `json:"malote_element"`
	}
	with := func(command malote.SagaCommand, each malote.Path, undo ...malote.Undo) malote.Saga[cart] {
		return sagaOf[cart](malote.Send{Name: "pick", Command: command, Each: each, Undo: undo})
	}
	right, wrong := eachStub[cart, line, none](), eachStub[cart, stay, none]()
	expectRefusals(t, map[string]malote.Saga[cart]{
		"use EachFunc":                     with(stub[cart, none](), "state.lines"),
		"needs Each":                       with(right, ""),
		"must name a slice":                with(right, "state.Lines"),
		"a slice or a map of":              with(right, "state.order"),
		"cannot tell":                      with(right, "state.extra"),
		"parts of state.bins are string":   with(right, "state.bins"),
		"pick takes malote_test.stay":      with(wrong, "state.lines"),
		"pick.undo takes malote_test.stay": with(right, "state.lines", malote.Undo{Command: wrong}),
		"both take the element":            with(right, "state.lines", malote.Undo{Command: stub[cart, none]()}),
		"is reserved":                      with(eachStub[reserved, line, none](), "state.lines"),
	})
}
