package malote

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"
)

// The messages of these SQLSTATEs name only objects, unless a function raises them.
var quotesNoValue = regexp.MustCompile(`^(08|23|25|28|3|40|42[578P]|5)`)

// These errors quote values, and have no type or have lost it through %v. The groups are kept.
var quotingErrors = []*regexp.Regexp{
	regexp.MustCompile(`(?s)(ERROR: |pq: ).*( \((?:SQLSTATE[ =])?(?:22...|P0...|42601)\))`),
	regexp.MustCompile(`(?s)(unable to encode ).*( into \w+ format for \S+).*`),
	regexp.MustCompile(`(?s)((?:can't scan into dest|sql: Scan error on column|sql: converting argument)(?:\(col: |[^:])*: ).*`),
	regexp.MustCompile(`(?s)(json: invalid number literal ).*`),
}

// redact removes the values from a driver's error, for a log. It returns any other error unchanged.
func redact(err error) error {
	if _, isOwn := err.(*failure); isOwn {
		return err // a panic is redacted already, and must keep its stack
	}
	text := fmt.Sprint(err)
	for _, cause := range serverErrors(err) {
		text = strings.ReplaceAll(text, cause.Error(), summary(cause))
	}
	for _, pattern := range quotingErrors {
		text = pattern.ReplaceAllString(text, "${1}[redacted]${2}")
	}
	if text == fmt.Sprint(err) && len(serverErrors(err)) == 0 {
		return err
	}
	return errors.New(text) // without its causes, whose fields a log's handler could print
}

type serverError interface {
	error
	SQLState() string
}

func serverErrors(err error) (found []serverError) {
	switch err := err.(type) {
	case serverError:
		return []serverError{err}
	case interface{ Unwrap() error }:
		return serverErrors(err.Unwrap())
	case interface{ Unwrap() []error }:
		for _, inner := range err.Unwrap() {
			found = append(found, serverErrors(inner)...)
		}
	}
	return found
}

func summary(err serverError) string {
	text := fmt.Sprintf("%T: SQLSTATE %s", err, err.SQLState())
	if constraint := fieldOf[string](err, "ConstraintName") + fieldOf[string](err, "Constraint"); constraint != "" {
		text += ", constraint " + constraint
	}
	isSafe := quotesNoValue.MatchString(err.SQLState())
	if fieldOf[string](err, "Routine") == "exec_stmt_raise" {
		function, _, _ := strings.Cut(fieldOf[string](err, "Where"), "(")
		isSafe = strings.Contains(function, " malote.")
	}
	if isSafe {
		text += ": " + fieldOf[string](err, "Message")
	}
	return text
}

// fieldOf reads an exported field of a type whose package is no dependency. It returns zero if there is none.
func fieldOf[T any](owner any, name string) (value T) {
	if v := reflect.Indirect(reflect.ValueOf(owner)); v.Kind() == reflect.Struct {
		if field, ok := v.Type().FieldByName(name); ok && len(field.Index) == 1 {
			value, _ = v.Field(field.Index[0]).Interface().(T)
		}
	}
	return value
}
