package payload

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"math/rand"
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgtype"
)

type masked string

func (masked) MarshalText() ([]byte, error)       { return []byte("***"), nil }
func (m *masked) UnmarshalText(text []byte) error { *m = masked(text); return nil }

type lowercase string

func (l lowercase) MarshalText() ([]byte, error)     { return []byte(strings.ToLower(string(l))), nil }
func (l *lowercase) UnmarshalText(text []byte) error { *l = lowercase(text); return nil }

type rounded int

func (r rounded) MarshalJSON() ([]byte, error)     { return json.Marshal(int(r) / 10 * 10) }
func (r *rounded) UnmarshalJSON(data []byte) error { return json.Unmarshal(data, (*int)(r)) }

type label int

func (label) MarshalText() ([]byte, error) { return []byte("label"), nil }

type stamped struct {
	time.Time
	Note string
}

// wrap puts v into a random container.
func wrap(random *rand.Rand, v reflect.Value) (outer reflect.Value) {
	switch t := v.Type(); random.Intn(6) {
	case 0:
		outer = reflect.New(t)
		outer.Elem().Set(v)
	case 1:
		outer = reflect.Append(reflect.Zero(reflect.SliceOf(t)), v)
	case 2:
		outer = reflect.New(reflect.ArrayOf(1, t)).Elem()
		outer.Index(0).Set(v)
	case 3:
		key := reflect.ValueOf([]any{"é", "\xff", -1, netip.IPv6Loopback()}[random.Intn(4)])
		outer = reflect.MakeMap(reflect.MapOf(key.Type(), t))
		outer.SetMapIndex(key, v)
	default:
		outer = wrapInStruct(random, v)
	}
	return outer
}

func wrapInStruct(random *rand.Rand, v reflect.Value) reflect.Value {
	tag := []string{"", "v", "-,", "v,omitempty", ",omitzero", "v,string", "v,string,omitempty"}[random.Intn(7)]
	outer := reflect.New(reflect.StructOf([]reflect.StructField{{Name: "V", Type: v.Type(), Tag: reflect.StructTag(`json:"` + tag + `"`)}})).Elem()
	outer.Field(0).Set(v)
	return outer
}

func TestAValueIsRefusedExactlyIfItWouldNotReadBack(t *testing.T) {
	random, noon := rand.New(rand.NewSource(1)), time.Date(2030, 1, 1, 12, 0, 0, 1, time.UTC)
	leaves := []any{
		"", "null", "<é\x00>", string(rune(0xfffd)), "secret\xff", true, 0, int64(math.MinInt64), uint64(math.MaxUint64), uint8(7),
		0.1, float32(0.1), math.Inf(1), math.NaN(), []byte{0xff}, json.Number("1.50"), json.RawMessage(`[1]`), time.Second,
		noon, noon.AddDate(9000, 0, 0), noon.In(time.FixedZone("", 3601)), netip.IPv6Loopback(), netip.Addr{},
		*big.NewInt(5), big.NewInt(5), masked("secret"), masked(""), stamped{noon, "secret"}, stamped{noon, ""}, struct{ n int }{1}, struct{}{},
		sql.NullString{String: "a", Valid: true}, pgtype.Text{String: "a", Valid: true}, pgtype.Text{String: "\xff", Valid: true},
		one[any]{"\xff"}, one[any]{errors.New("secret")}, one[any]{[]any{"a", nil}},
	}
	for range 2000 {
		v := reflect.ValueOf(leaves[random.Intn(len(leaves))])
		for range random.Intn(4) {
			v = wrap(random, v)
		}
		v = wrapInStruct(random, v)
		codec, back := must(For(v.Type())), reflect.New(v.Type())
		data, err := codec.Encode(v.Interface())
		readsBack := err == nil && codec.Decode(data, back.Interface()) == nil && reflect.DeepEqual(v.Interface(), back.Elem().Interface())
		exact, err := codec.EncodeExactly(v.Interface())
		if readsBack != (err == nil) || readsBack && string(exact) != string(data) || strings.Contains(fmt.Sprint(err), "secret") {
			t.Fatalf("%#v as %s: %v", v, data, err)
		}
	}
}

func TestEquivalentValuesAreSent(t *testing.T) {
	for want, value := range map[string]any{
		`{"v":{"1":[[],null]}}`: one[map[int][]*[]int]{map[int][]*[]int{1: {new([]int), nil}}},
		`{}`: struct {
			V *time.Time `json:",omitzero"`
		}{new(time.Time)},
		`{"v":"label"}`:                     one[label]{},
		`{"v":"ana"}`:                       one[lowercase]{"Ana"},
		`{"v":10}`:                          one[rounded]{12},
		`{"v":1}`:                           one[any]{1},
		`{"v":{"b":1,"a":2}}`:               one[json.RawMessage]{[]byte(`{"b": 1, "a": 2}`)},
		`{"v":null}`:                        one[json.RawMessage]{},
		`{"v":[null]}`:                      one[[]pgtype.Text]{[]pgtype.Text{{String: "unset"}}},
		`{"v":"1970-01-01T01:00:00+01:00"}`: one[time.Time]{time.Unix(0, 0).In(time.FixedZone("CET", 3600))},
	} {
		if got, err := must(For(reflect.TypeOf(value))).EncodeExactly(value); string(got) != want {
			t.Errorf("got %s and %v, want %s", got, err, want)
		}
	}
}

func TestRisks(t *testing.T) {
	for codec, want := range map[*Codec]string{
		codecOf[order]():                   "[]",
		codecOf[node]():                    "[]",
		codecOf[one[[]*label]]():           "[v[] has its own encoding",
		codecOf[stamped]():                 "[the value embeds a type",
		codecOf[struct{ *line }]():         "[the value embeds a pointer",
		codecOf[one[map[string]big.Int]](): "[v has values",
		codecOf[one[strings.Builder]]():    "[v has no exported fields",
	} {
		if got := fmt.Sprint(codec.Risks()); !strings.HasPrefix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
