package malotesql

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"regexp"
	"strings"

	"malote.invalid/malote/internal/pipeline"
)

// Guard wraps a connector for [database/sql.OpenDB]. It refuses COMMIT and ROLLBACK statements in the transactions of
// handlers and idempotent routes. database/sql does not notice them, and would commit each later statement on its own.
// It also lets a batch give way when it waits for a lock, and warns if a deadline may have prevented the rollback of a
// savepoint.
//
//	connector, err := pq.NewConnector(url) // or pgx's stdlib.GetConnector
//	db := sql.OpenDB(malotesql.Guard(connector))
//	db.SetMaxOpenConns(10)
//
// A batch cannot give way on a connection that has prepared ROLLBACK TO. It then waits, and can deadlock with your
// other transactions. [database/sql.Conn.Raw] does not reach the driver's connection through Guard.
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

// guardKey marks the context that begins a transaction of malote. Its value is a *bool that receives givesWay.
type guardKey struct{}

// database/sql serializes the calls of a guardedConn.
type guardedConn struct {
	contextConn
	tx *guardedTx
	// ROLLBACK TO has been prepared, so it can run unseen.
	hidesRecovery bool
}

type guardedTx struct {
	driver.Tx
	conn *guardedConn
	err  error
	// It is a batch with a lock timeout.
	givesWay bool
	// The error that has aborted it was not that timeout.
	mayRecover bool
	savepoints savepoints
	log        *slog.Logger
}

func (tx *guardedTx) Commit() error {
	if tx.err != nil {
		return errors.Join(tx.err, tx.Rollback())
	}
	if tx.savepoints.hasExpired() {
		tx.log.Warn("malote: a savepoint's deadline has passed, so its writes commit even if it has failed; " +
			"with GORM, set the deadline inside the function that you pass to Transaction")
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
	givesWay, isOwn := ctx.Value(guardKey{}).(*bool)
	if err != nil || !isOwn {
		return tx, err
	}
	*givesWay = pipeline.IsBatch(ctx) && !c.hidesRecovery
	c.tx = &guardedTx{Tx: tx, conn: c, givesWay: *givesWay, log: pipeline.Logger(ctx)}
	return c.tx, nil
}

var (
	// Everything between the first and the last dollar quote counts as quoted, so that no valid statement is refused.
	quotesAndComments = regexp.MustCompile(`(?s)\b[eE]'(\\.|''|[^'\\])*'|'[^']*'|"[^"]*"|\$\w*\$.*\$\w*\$|--[^\n]*|/\*.*?\*/`)
	// After a semicolon, END may close a function's body.
	ending   = regexp.MustCompile(`(^\s*end|(^|;)\s*(commit|rollback|abort))(\s+(work|transaction|and|no|chain))*\s*(;|$)`)
	recovery = regexp.MustCompile(`(^|;)\s*rollback(\s+(work|transaction))?\s+to\b`)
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

func recovers(sql string) bool {
	sql = strings.ToLower(sql)
	return strings.Contains(sql, "rollback") && recovery.MatchString(quotesAndComments.ReplaceAllString(sql, " "))
}

func (c *guardedConn) check(ctx context.Context, sql string) error {
	if c.tx == nil {
		return nil
	}
	if endsTransaction(sql) {
		c.tx.err = errors.New("malote: a handler must not commit or roll back; return an error, or use a savepoint")
	}
	if c.tx.err == nil && c.tx.givesWay && recovers(sql) {
		// The errors of later rows and of COPY bypass note. After one, this fails, and the batch gives way.
		if !c.tx.mayRecover {
			_, c.tx.err = c.contextConn.ExecContext(ctx, "SELECT 1", nil)
		}
		c.tx.mayRecover = false
	}
	return c.tx.err
}

// The server reports it even in an aborted transaction.
const syntaxError = "42601"

// note keeps a handler from recovering from a lock timeout, which its event alone would not have had.
func (c *guardedConn) note(err error) error {
	if err != nil && c.tx != nil && c.tx.givesWay {
		if state := pipeline.SQLState(err); state == pipeline.LockTimeout {
			c.tx.err = err
		} else if state != "" && state != pipeline.Aborted && state != syntaxError {
			c.tx.mayRecover = true
		}
	}
	return err
}

func (c *guardedConn) ExecContext(ctx context.Context, sql string, args []driver.NamedValue) (driver.Result, error) {
	if err := c.check(ctx, sql); err != nil {
		return nil, err
	}
	result, err := c.contextConn.ExecContext(ctx, sql, args)
	if err == nil && c.tx != nil {
		c.tx.savepoints.note(ctx, sql)
	}
	return result, c.note(err)
}

func (c *guardedConn) QueryContext(ctx context.Context, sql string, args []driver.NamedValue) (driver.Rows, error) {
	if err := c.check(ctx, sql); err != nil {
		return nil, err
	}
	rows, err := c.contextConn.QueryContext(ctx, sql, args)
	return rows, c.note(err)
}

func (c *guardedConn) PrepareContext(ctx context.Context, sql string) (driver.Stmt, error) {
	if recovers(sql) {
		c.hidesRecovery = true
		if c.tx != nil && c.tx.givesWay {
			c.tx.err = errors.New("malote: a batch has prepared ROLLBACK TO, so its events are delivered singly")
		}
	}
	if err := c.check(ctx, sql); err != nil {
		return nil, err
	}
	stmt, err := c.prepare(ctx, sql)
	if err != nil {
		return nil, c.note(err)
	}
	switch stmt := stmt.(type) {
	case driver.NamedValueChecker, columnConverter: // a wrapper would hide their conversions
	case contextStmt:
		return &guardedStmt{stmt, c}, nil
	}
	return stmt, nil
}

func (c *guardedConn) prepare(ctx context.Context, sql string) (driver.Stmt, error) {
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

type columnConverter interface {
	ColumnConverter(index int) driver.ValueConverter
}

type contextStmt interface {
	driver.Stmt
	driver.StmtExecContext
	driver.StmtQueryContext
}

type guardedStmt struct {
	contextStmt
	conn *guardedConn
}

func (s *guardedStmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	result, err := s.contextStmt.ExecContext(ctx, args)
	return result, s.conn.note(err)
}

func (s *guardedStmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	rows, err := s.contextStmt.QueryContext(ctx, args)
	return rows, s.conn.note(err)
}
