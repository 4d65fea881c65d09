package malote

// The library's part of begin_event and finish_with_event. Whatever is not plain takes the ordinary functions.

import (
	"encoding/base64"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"malote.invalid/malote/internal/pipeline"
)

// Well within the sizes for which malote.publish does not measure an event.
const (
	maxPlainToken   = 16_000
	maxPlainName    = 249
	maxPlainKey     = 1_000
	maxPlainPayload = 200_000
)

// The schema of 0.4.0 lacks the functions, and another encoding may refuse a payload. This is appended to the opening call.
const (
	fastPathMark  = "+"
	probeFastPath = " || CASE WHEN getdatabaseencoding() = 'UTF8'" +
		" AND has_function_privilege(to_regproc('malote.finish_with_events')::oid, 'EXECUTE') THEN '" + fastPathMark + "' ELSE '' END"
)

// as in malote.identifier_fault
var missingKeys = []string{"undefined", "null", "None", "NaN", "00000000-0000-0000-0000-000000000000"}

const alphanumeric = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

// isWord reports whether text has 1 to limit characters of the alphabet.
func isWord(text, alphabet string, limit int) bool {
	return text != "" && len(text) <= limit && strings.TrimLeft(text, alphabet) == ""
}

// An admission is the content of a token. The database checks its signature.
type admission struct {
	Consumer string          `json:"consumer"`
	Topic    string          `json:"topic"`
	Timeout  int             `json:"timeout_ms"`
	Request  int64           `json:"request"`
	ID       string          `json:"id"`
	Day      string          `json:"day"`
	Source   string          `json:"source"`
	Lane     string          `json:"lane"`
	Headers  json.RawMessage `json:"headers"`
	Seed     string          `json:"id_seed"`
	Millis   int64           `json:"id_millis"`
	OwnID    string          `json:"own_id"`
}

// readAdmissions returns nil unless all tokens are plain. Any further field marks a retry, a command, the end of a
// flow, or a feature of a later sidecar.
func readAdmissions(events []cloudEvent) []admission {
	all := make([]admission, len(events))
	for i := range events {
		_, body, _ := strings.Cut(events[i].Token, ".")
		data, err := base64.StdEncoding.DecodeString(body)
		fields, a := string(data), &all[i]
		if err != nil || len(fields) > maxPlainToken || !isASCII(fields) {
			return nil
		}
		decoder := json.NewDecoder(strings.NewReader(fields))
		decoder.DisallowUnknownFields()
		if decoder.Decode(a) != nil || a.OwnID == "" || a.Consumer != all[0].Consumer || a.Topic != all[0].Topic {
			return nil
		}
	}
	return all
}

func (d delivery) beginFast(all []admission) Query {
	first := all[0]
	if !d.isBatch {
		return Query{
			"SELECT malote.begin_event($1::text, $2::text, $3::text, $4::int, $5::bigint, $6::uuid, $7::date, $8::text, $9::text)::text",
			[]any{d.events[0].Token, first.Consumer, first.Topic, first.Timeout, first.Request, first.ID, first.Day, first.Source, first.Lane},
		}
	}
	var requests []int64
	var ids, days, sources, lanes []string
	for _, a := range all {
		requests, ids, days = append(requests, a.Request), append(ids, a.ID), append(days, a.Day)
		sources, lanes = append(sources, a.Source), append(lanes, a.Lane)
	}
	return Query{
		"SELECT malote.begin_events($1::text[], $2::text, $3::text, $4::int, $5::bigint[], $6::text[]::uuid[], $7::text[]::date[], $8::text[], $9::text[])::text",
		[]any{d.tokens(), first.Consumer, first.Topic, first.Timeout, requests, ids, days, sources, lanes},
	}
}

var arrayEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

// withoutSlice turns a slice into an array literal.
func withoutSlice(arg any) any {
	var elements []string
	switch values := arg.(type) {
	case []string:
		for _, value := range values {
			elements = append(elements, `"`+arrayEscapes.Replace(value)+`"`)
		}
	case []int64:
		for _, value := range values {
			elements = append(elements, strconv.FormatInt(value, 10))
		}
	default:
		return arg
	}
	return "{" + strings.Join(elements, ",") + "}"
}

// plainEvent takes the result of encode. It returns nil if malote.publish might refuse the event, change it or warn of it.
func (s *scope) plainEvent(encoded []any) *pipeline.Event {
	if s.admission == nil {
		return nil
	}
	name, data, key, headers := encoded[0].(string), encoded[1].(string), encoded[2].(string), string(s.admission.Headers)
	topic, _ := encoded[3].(string)
	isPlain := isWord(name, alphanumeric+"._-", maxPlainName) && strings.Contains(headers, `"correlationid":`) &&
		isWord(key, alphanumeric+"_:/-", maxPlainKey) && !slices.Contains(missingKeys, key) &&
		len(data) <= maxPlainPayload && strings.HasPrefix(data, "{") && !strings.Contains(data, `"Buffer"`) && utf8.ValidString(data)
	if !isPlain {
		return nil
	}
	return &pipeline.Event{
		Type: name, Topic: topic, Key: key, Headers: headers, Payload: []byte(data),
		Position: int32(s.position), Seed: s.admission.Seed, Millis: s.admission.Millis,
	}
}

// postpone lets the adapter send a call later in the handler's transaction, or returns false.
func (s *Service[Tx]) postpone(tx Tx, event *pipeline.Event, function string, args []any) bool {
	db, ok := s.db.(pipeliner[Tx])
	return ok && db.Enqueue(tx, pipeline.Call{Event: event, Statement: func() (string, []any) {
		query := asciiQuery("SELECT "+function, args)
		return query.SQL, query.Args
	}})
}

// mayBeOutdated reports whether an SQLSTATE can follow from a change of the schema, the grants or the declarations.
func mayBeOutdated(state string) bool {
	const syntaxOrAccess, invalidSchema, invalidParameter = "42", "3F000", "22023"
	return strings.HasPrefix(state, syntaxOrAccess) || state == invalidSchema || state == invalidParameter
}
