package malote

import (
	"cmp"
	"errors"
	"fmt"
	"go/token"
	"reflect"
	"runtime/debug"
	"strings"
	"time"

	"malote.invalid/malote/internal/pipeline"
)

// RejectError is the error of [Reject].
type RejectError struct{ Reason string }

func (e *RejectError) Error() string { return "rejected: " + e.Reason }

// Reject returns an error that makes the event a dead letter without retries. Operators see the reason, so keep
// personal data out of it.
func Reject(reason string) error { return &RejectError{reason} }

// RefuseError is the error of [Refuse].
type RefuseError struct{ Reason string }

func (e *RefuseError) Error() string { return "refused: " + e.Reason }

// Refuse returns an error that refuses a [Func], or a command that embeds [Returns]. The handler's writes roll back,
// because a refused step is not compensated. Operators see the reason, so keep personal data out of it.
func Refuse(reason string) error { return &RefuseError{reason} }

var errCannotRefuse = fail("InvalidRefusal", "Refuse needs a step's function, or a command that embeds Returns; "+
	"return the refusal of another command as its reply, return Reject for an event, and write a status in a route")

// DeferError is the error of [Defer].
type DeferError struct{ Delay time.Duration }

func (e *DeferError) Error() string { return "deferred by " + e.Delay.String() }

// Defer returns an error that has the event delivered again after a delay of a second to an hour. It uses no attempt.
func Defer(delay time.Duration) error { return &DeferError{delay} }

// A postponement is this package's own [Defer], with its name for the sidecar.
type postponement struct {
	name  string
	delay time.Duration
}

func (p *postponement) Error() string { return "malote: deferred: " + p.name }

// An unknownCommit is a failure of COMMIT that is not the server's refusal, so the transaction may have committed.
type unknownCommit struct{ error }

func (e unknownCommit) Unwrap() error { return e.error }

func markUnknownCommit(err error) error {
	state := pipeline.SQLState(err)
	if state == "" || strings.HasPrefix(state, "08") || strings.HasPrefix(state, "57P") {
		return unknownCommit{err}
	}
	return err
}

// ErrNotFound means that no saga has the key, or that no command is pending under the reference. The transaction is aborted.
var ErrNotFound = fail("NotFound", "not found")

func markNotFound(err error) error {
	if pipeline.SQLState(err) == "P0002" {
		return fmt.Errorf("%w: %w", ErrNotFound, err)
	}
	return err
}

// gaveWay reports whether a batch may have ended by its lock timeout. A handler that drops the error leaves only an
// aborted transaction; any other cause of that shows in the single deliveries.
func gaveWay(err error) bool {
	state := pipeline.SQLState(err)
	return state == pipeline.LockTimeout || state == pipeline.Aborted
}

// A failure is an error of this package, with its name for the sidecar.
type failure struct {
	name, message string
	// Unlike message, it is not redacted.
	panicked *failureDetails
}

func (f *failure) Error() string { return "malote: " + f.message }

func fail(name, format string, args ...any) error {
	return &failure{name: name, message: fmt.Sprintf(format, args...)}
}

// errNotAdmitted rolls back a duplicate or obsolete request.
var errNotAdmitted = errors.New("malote: not admitted")

// errNeedsOwnTransaction rolls back a batch in which a step is refused, so that the sidecar sends its messages singly.
var errNeedsOwnTransaction = errors.New("malote: the message needs its own transaction, and will be delivered singly")

// recoverInto must be deferred directly.
func recoverInto(err *error) {
	if value := recover(); value != nil {
		cause, ok := value.(error)
		if !ok {
			cause = fmt.Errorf("%v", value)
		}
		details := &failureDetails{fmt.Sprintf("panic: %v", cause), string(debug.Stack())}
		*err = &failure{cmp.Or(errorName(cause), "Panic"), fmt.Sprintf("panic: %v\n%s", redact(cause), details.Stack), details}
	}
}

// errorName names the outermost error that has an exported type, or returns "". A message could quote the payload.
func errorName(err error) string {
	switch err := err.(type) {
	case nil:
		return ""
	case *failure:
		return err.name
	case interface{ SQLState() string }:
		return "SQLSTATE_" + err.SQLState()
	}
	t := reflect.TypeOf(err)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Name() == "Error" {
		return t.String() // such as url.Error
	}
	if name, _, _ := strings.Cut(t.Name(), "["); token.IsExported(name) {
		return name
	}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		for _, inner := range joined.Unwrap() {
			if name := errorName(inner); name != "" {
				return name
			}
		}
	}
	return errorName(errors.Unwrap(err))
}
