package malote

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"unicode"
)

// A scope is the transaction that the library runs for a handler or an idempotent request.
type scope struct {
	tx         any
	isDelivery bool
	position   int        // in a batch, from 1
	admission  *admission // nil outside the fast path
	isDirect   bool       // no event may be held
	reply      [3]string  // in a batch of commands: the type, payload and topic, for the closing call
	isOver     atomic.Bool
}

type scopeKey struct{}

func (s *scope) run(ctx context.Context, work func(context.Context) error) error {
	defer s.isOver.Store(true)
	return work(context.WithValue(ctx, scopeKey{}, s))
}

// scopeOf returns an empty scope for a transaction of the application, also in a goroutine that has outlived its handler.
func (s *Service[Tx]) scopeOf(ctx context.Context, tx Tx) (*scope, error) {
	current, ok := ctx.Value(scopeKey{}).(*scope)
	if !ok {
		return new(scope), nil
	}
	own, ok := current.tx.(Tx)
	switch isOwn, isOver := ok && s.db.Same(own, tx), current.isOver.Load(); {
	case isOwn && isOver:
		return nil, fail("WrongTransaction", "the handler has returned; it must wait for goroutines that use its transaction")
	case isOver:
		return new(scope), nil
	case !isOwn:
		return nil, fail("WrongTransaction", "a handler must use the transaction that it was given")
	}
	return current, nil
}

// call runs an SQL function in the caller's transaction.
func (s *Service[Tx]) call(ctx context.Context, tx Tx, function string, args ...any) (string, error) {
	current, err := s.scopeOf(ctx, tx)
	if err != nil {
		return "", err
	}
	if current.tx == nil {
		return s.db.Query(ctx, tx, asciiQuery("SELECT "+function+"::text", args))
	}
	// Drivers do not notice a COMMIT or ROLLBACK that is executed as a statement. The call would then commit on its own.
	result, err := s.db.Query(ctx, tx, asciiQuery("SELECT CASE WHEN pg_current_xact_id_if_assigned() IS NOT NULL THEN "+function+"::text END", args))
	if err == nil && result == "" {
		err = fail("WrongTransaction", "the handler has ended its transaction")
	}
	return result, err
}

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r == 0 || r > unicode.MaxASCII })
}

// asciiQuery sends other text as Base64. pgx sets no client_encoding, so the server would read UTF-8 in its own encoding.
func asciiQuery(sql string, args []any) Query {
	args = slices.Clone(args)
	for i, arg := range args {
		if text, _ := arg.(string); !isASCII(text) {
			parameter := fmt.Sprintf("$%d::text", i+1)
			sql = strings.ReplaceAll(sql, parameter, "convert_from(decode("+parameter+", 'base64'), 'UTF8')")
			args[i] = base64.StdEncoding.EncodeToString([]byte(text))
		}
	}
	return Query{sql, args}
}

// asciiResult does the same for an expression, whose value readResult decodes as JSON.
func asciiResult(expression string) string {
	return "encode(convert_to(coalesce((" + expression + ")::text, 'null'), 'UTF8'), 'base64')"
}

func readResult(result string, into any) error {
	data, err := base64.StdEncoding.DecodeString(result)
	if err != nil {
		return err
	}
	return json.Unmarshal(data, into)
}

// An optionalFunction is missing from the schema of 0.4.0, where a call would abort the caller's transaction.
type optionalFunction struct {
	exists  atomic.Bool
	warning sync.Once
}

// has looks for the function until it finds it, and warns once of the consequence of its absence.
func (s *Service[Tx]) has(ctx context.Context, tx Tx, f *optionalFunction, name, consequence string, attributes ...any) (bool, error) {
	if f.exists.Load() {
		return true, nil
	}
	exists, err := s.call(ctx, tx, "(to_regproc('malote."+name+"') IS NOT NULL)")
	if exists == "false" {
		f.warning.Do(func() {
			s.logger().WarnContext(ctx, "malote: "+consequence+"; upgrade malote, and run `malote migrate`", attributes...)
		})
	}
	f.exists.Store(exists == "true")
	return exists == "true", err
}
