package malotesql

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"malote.invalid/malote/internal/pipeline"
)

// Guard wraps a connector for [database/sql.OpenDB]. It refuses COMMIT and ROLLBACK statements in the transactions of
// handlers and idempotent routes. database/sql does not notice them, and would commit each later statement on its own.
func Guard(connector driver.Connector) driver.Connector { return guard{connector} }

type guard struct{ driver.Connector }

func (g guard) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := g.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	if conn, ok := conn.(contextConn); ok {
		return &guardedConn{contextConn: conn}, nil
	}
	return nil, errors.Join(fmt.Errorf("malote: Guard needs a driver that takes contexts, unlike %T", conn), conn.Close())
}

func (g guard) Close() error {
	if closer, ok := g.Connector.(io.Closer); ok {
		return closer.Close()
	}
	return nil
}

type contextConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ExecerContext
	driver.QueryerContext
	driver.Pinger
}

// guardKey marks the context that begins a transaction of malote.
type guardKey struct{}

// database/sql serializes the calls of a guardedConn.
type guardedConn struct {
	contextConn
	tx *guardedTx
}

type guardedTx struct {
	driver.Tx
	conn    *guardedConn
	err     error
	isBatch bool
}

func (tx *guardedTx) Commit() error {
	if tx.err != nil {
		return errors.Join(tx.err, tx.Rollback())
	}
	tx.conn.tx = nil
	return tx.Tx.Commit()
}

func (tx *guardedTx) Rollback() error {
	tx.conn.tx = nil
	return tx.Tx.Rollback()
}

func (c *guardedConn) BeginTx(ctx context.Context, options driver.TxOptions) (driver.Tx, error) {
	tx, err := c.contextConn.BeginTx(ctx, options)
	if err != nil || ctx.Value(guardKey{}) == nil {
		return tx, err
	}
	c.tx = &guardedTx{Tx: tx, conn: c, isBatch: pipeline.IsBatch(ctx)}
	return c.tx, nil
}

var (
	// Everything between the first and the last dollar quote counts as quoted, so that no valid statement is refused.
	quotesAndComments = regexp.MustCompile(`(?s)\b[eE]'(\\.|''|[^'\\])*'|'[^']*'|"[^"]*"|\$\w*\$.*\$\w*\$|--[^\n]*|/\*.*?\*/`)
	// After a semicolon, END may close a function's body.
	ending = regexp.MustCompile(`(^\s*end|(^|;)\s*(commit|rollback|abort))(\s+(work|transaction|and|no|chain))*\s*(;|$)`)
)

func endsTransaction(sql string) bool {
	sql = strings.ToLower(sql)
	for _, word := range []string{"commit", "rollback", "abort", "end"} {
		if strings.Contains(sql, word) { // much faster than the patterns
			return ending.MatchString(quotesAndComments.ReplaceAllString(sql, " "))
		}
	}
	return false
}

func (c *guardedConn) check(sql string) error {
	if c.tx == nil {
		return nil
	}
	if endsTransaction(sql) {
		c.tx.err = errors.New("malote: a handler must not commit or roll back; return an error, or use a savepoint")
	}
	return c.tx.err
}

// note keeps a handler from recovering from a lock timeout, which its event alone would not have had.
func (c *guardedConn) note(err error) error {
	if c.tx != nil && c.tx.isBatch && pipeline.SQLState(err) == pipeline.LockTimeout {
		c.tx.err = err
	}
	return err
}

func (c *guardedConn) ExecContext(ctx context.Context, sql string, args []driver.NamedValue) (driver.Result, error) {
	if err := c.check(sql); err != nil {
		return nil, err
	}
	result, err := c.contextConn.ExecContext(ctx, sql, args)
	return result, c.note(err)
}

func (c *guardedConn) QueryContext(ctx context.Context, sql string, args []driver.NamedValue) (driver.Rows, error) {
	if err := c.check(sql); err != nil {
		return nil, err
	}
	rows, err := c.contextConn.QueryContext(ctx, sql, args)
	return rows, c.note(err)
}

func (c *guardedConn) PrepareContext(ctx context.Context, sql string) (driver.Stmt, error) {
	if err := c.check(sql); err != nil {
		return nil, err
	}
	if conn, ok := c.contextConn.(driver.ConnPrepareContext); ok {
		return conn.PrepareContext(ctx, sql)
	}
	return c.Prepare(sql)
}

func (c *guardedConn) CheckNamedValue(value *driver.NamedValue) error {
	if conn, ok := c.contextConn.(driver.NamedValueChecker); ok {
		return conn.CheckNamedValue(value)
	}
	return driver.ErrSkip
}

func (c *guardedConn) ResetSession(ctx context.Context) error {
	if conn, ok := c.contextConn.(driver.SessionResetter); ok {
		return conn.ResetSession(ctx)
	}
	return nil
}

func (c *guardedConn) IsValid() bool {
	conn, ok := c.contextConn.(driver.Validator)
	return !ok || conn.IsValid()
}
