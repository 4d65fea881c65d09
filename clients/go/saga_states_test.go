package malote

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"reflect"
	"testing"
	"time"
)

type stateWith[T any] struct {
	ID    string `json:"id"`
	Value T      `json:"value"`
}

type pricedLine struct {
	Price int     `json:"unit_price"`
	Note  *string `json:"note"`
	Count int     `json:"count,omitempty"`
}

type treeState struct {
	ID       string      `json:"id"`
	Children []treeState `json:"children"`
}

func addState[S any](s *Service[any], version int) {
	step := Func(func(context.Context, any, S) (None, error) { return None{}, nil })
	AddSaga(s, Saga[S]{Name: "cart", Version: version, Key: "id", Steps: []Step{Send{Name: "pay", Command: step, NothingToUndo: true}}})
}

// statesOf also checks that the header changes nothing else.
func statesOf(t *testing.T, s *Service[any]) map[string]map[string]json.RawMessage {
	get := func(value string) (*httptest.ResponseRecorder, map[string]json.RawMessage) {
		response, request := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", nil)
		if value != "" {
			request.Header.Set("Malote-Saga-States", value)
		}
		s.ServeHTTP(response, request)
		var members map[string]json.RawMessage
		if err := json.Unmarshal(response.Body.Bytes(), &members); err != nil {
			t.Fatal(err)
		}
		return response, members
	}
	asked, members := get("1")
	plain, plainMembers := get("")
	var states map[string]map[string]json.RawMessage
	_ = json.Unmarshal(members["saga_states"], &states) // it may be absent
	delete(members, "saga_states")
	if !reflect.DeepEqual(members, plainMembers) || !reflect.DeepEqual(asked.Header(), plain.Header()) || plain.Body.String() != string(s.Declaration()) {
		t.Fatal(asked, plain)
	}
	return states
}

func TestEachVersionDescribesItsNestedState(t *testing.T) {
	s := New[any]("shop", nil, InsecureSkipVerify())
	addState[stateWith[[]pricedLine]](s, 1)
	addState[stateWith[map[string]*struct{ At time.Time }]](s, 2)
	addState[treeState](s, 3)
	addState[stateWith[int]](s, 4)
	const id = `"id":{"type":"string"}`
	const tree = `"properties":{"children":{"items":{"$ref":"#/$defs/type0"},"type":"array"},` + id + `},"required":["id","children"],"type":"object"`
	within := func(value string) string {
		return `{"properties":{` + id + `,"value":` + value + `},"required":["id","value"],"type":"object"}`
	}
	want := `{"cart":{"1":` + within(`{"items":{"properties":{"count":{"format":"int64","type":["integer","null"]},"note":{"type":["string","null"]},`+
		`"unit_price":{"format":"int64","type":"integer"}},"required":["unit_price"],"type":"object"},"type":"array"}`) +
		`,"2":` + within(`{"additionalProperties":{"properties":{"At":{"format":"date-time","type":"string"}},"required":["At"],"type":["object","null"]},"type":"object"}`) +
		`,"3":{"$defs":{"type0":{` + tree + `}},` + tree + `}}}`
	if got, _ := json.Marshal(statesOf(t, s)); string(got) != want {
		t.Fatalf("got  %s\nwant %s", got, want)
	}
}

func TestEachVersionListsItsRealUndos(t *testing.T) {
	s := New[any]("shop", nil, InsecureSkipVerify())
	step := Func(func(context.Context, any, stateWith[int]) (None, error) { return None{}, nil })
	for version, undo := range [][]Undo{nil, {{Command: step}}} {
		steps := []Step{Send{Name: "pay", Command: step, Undo: undo}, Send{Name: "ship", Command: step}}
		AddSaga(s, Saga[stateWith[int]]{Name: "cart", Version: version + 1, Key: "id", Steps: steps})
	}
	const want = `{"cart":{"1":{"x-malote-undos":[]},"2":{"x-malote-undos":["cart.pay.undo"]}}}`
	if got, _ := json.Marshal(statesOf(t, s)); string(got) != want {
		t.Fatalf("got  %s\nwant %s", got, want)
	}
}

type decodedLine struct{ Cents int }

func (*decodedLine) UnmarshalJSON([]byte) error { return nil }

func TestAStructWithItsOwnEncodingIsDescribedAsOpaque(t *testing.T) {
	s := New[any]("shop", nil, InsecureSkipVerify())
	addState[stateWith[[]decodedLine]](s, 1)
	var schema struct {
		Properties map[string]struct{ Items map[string]any }
	}
	if err := json.Unmarshal(statesOf(t, s)["cart"]["1"], &schema); err != nil {
		t.Fatal(err)
	}
	if items := schema.Properties["value"].Items; items == nil || len(items) > 0 {
		t.Fatal(schema)
	}
}

func TestAFlatStateOrASagaWithoutFunctionsIsNotDescribed(t *testing.T) {
	type endless []endless
	s := New[any]("shop", nil, InsecureSkipVerify())
	addState[stateWith[map[string][]time.Time]](s, 1)
	addState[stateWith[endless]](s, 2)
	AddSaga(s, Saga[treeState]{Name: "nap", Version: 1, Key: "id", Steps: []Step{Sleep{For: time.Second}}})
	if states := statesOf(t, s); states != nil {
		t.Fatal(states)
	}
}

func TestAStartSendsTheNestedStateWithTheDocument(t *testing.T) {
	s := New[any]("shop", nil, InsecureSkipVerify())
	addState[stateWith[[]pricedLine]](s, 1)
	var document struct {
		Saga    string
		Comment struct{ State any } `json:"$comment"`
	}
	var declared any
	if json.Unmarshal([]byte(s.definitions["cart"][0].documentForStart(false)), &document) != nil || json.Unmarshal(statesOf(t, s)["cart"]["1"], &declared) != nil {
		t.Fatal("invalid JSON")
	}
	if document.Saga != "cart" || !reflect.DeepEqual(document.Comment.State, declared) {
		t.Fatal(document)
	}
}
