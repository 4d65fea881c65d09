package malotesql

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
)

// savepoints are those that are open. GORM rolls one back with the context that created it, and ignores that
// database/sql refuses the statement after the deadline. It never releases one, so a success can look the same.
type savepoints []savepoint

type savepoint struct {
	name string
	ctx  context.Context
}

var savepointStatement = regexp.MustCompile(`(?i)^\s*(savepoint|release|rollback\s+to)\s+(?:savepoint\s+)?(\w+)\s*;?\s*$`)

// note takes a statement that has succeeded.
func (s *savepoints) note(ctx context.Context, sql string) {
	match := savepointStatement.FindStringSubmatch(sql)
	if match == nil {
		return
	}
	if strings.EqualFold(match[1], "savepoint") {
		*s = append(*s, savepoint{match[2], ctx})
		return
	}
	for i, open := range slices.Backward(*s) {
		if strings.EqualFold(open.name, match[2]) {
			*s = (*s)[:i]
			return
		}
	}
}

func (s savepoints) hasExpired() bool {
	return slices.ContainsFunc(s, func(open savepoint) bool { return errors.Is(open.ctx.Err(), context.DeadlineExceeded) })
}
