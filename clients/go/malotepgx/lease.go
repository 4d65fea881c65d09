package malotepgx

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote/internal/pipeline"
)

const maxQueued = 1024

var errBusy = errors.New("malote: the transaction is in use; close its rows and batches, and wait for goroutines that use it")

// A lease lends a connection to one statement at a time, until its transaction ends.
type lease struct {
	ctx     context.Context
	conn    *pgxpool.Conn
	root    pgx.Tx
	isBatch bool

	mutex   sync.Mutex
	isEnded bool
	// A statement is running, or its results are open. Nothing else may touch the connection.
	isBusy bool
	// Publications that wait for the commit. Only in a batch may other statements overtake them.
	queued []pipeline.Call
	// A statement has overtaken the queue, which is valid only if that has published nothing.
	isOvertaken bool
	// Set once the handler may use savepoints, which would not undo queued statements.
	isDirect bool
	// The failure of a queued statement, or a batch's lock timeout. It fails the transaction, whatever the handler returns.
	err error
}

// An order says how a statement relates to the queued ones.
type order int

const (
	overtakesQueue order = iota
	followsQueue
	endsQueue
)

func orderOf(sql string) order {
	switch sql = strings.ToLower(sql); {
	// a single word may name a prepared statement
	case strings.Contains(sql, "savepoint") || !strings.Contains(sql, " "):
		return endsQueue
	case strings.Contains(sql, "malote"):
		return followsQueue
	}
	return overtakesQueue
}

func (l *lease) enqueue(call pipeline.Call) bool {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.isEnded || l.isDirect || len(l.queued) >= maxQueued {
		return false
	}
	// the direct call reports these
	if !l.isBatch && (l.isBusy || l.root.Conn().PgConn().TxStatus() != 'T') {
		return false
	}
	l.queued = append(l.queued, call)
	return true
}

// acquire fails instead of waiting, because the caller itself may hold the open rows.
func (l *lease) acquire(o order) error {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	err := l.prepare(o)
	if err == nil {
		l.isBusy = true
	}
	return err
}

func (l *lease) release() {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.isBusy = false
}

// note keeps a handler from recovering from a lock timeout, which its event alone would not have had.
func (l *lease) note(err error) error {
	if err != nil && l.isBatch && pipeline.SQLState(err) == pipeline.LockTimeout {
		l.mutex.Lock()
		defer l.mutex.Unlock()
		l.err = cmp.Or(l.err, err)
	}
	return err
}

func use[T any](l *lease, o order, statement func() (T, error)) (result T, err error) {
	if err := l.acquire(o); err != nil {
		return result, err
	}
	defer l.release()
	result, err = statement()
	return result, l.note(err)
}

// expose precedes statements that bypass the lease. It returns false if the transaction has ended.
func (l *lease) expose() bool {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if err := l.prepare(endsQueue); len(l.queued) > 0 {
		l.err = cmp.Or(l.err, err)
	}
	return !l.isEnded
}

// prepare needs the mutex.
func (l *lease) prepare(o order) error {
	l.isDirect = l.isDirect || o == endsQueue
	switch {
	case l.isEnded:
		return pgx.ErrTxClosed
	case l.isBusy:
		return errBusy
	// pgx does not notice a COMMIT or ROLLBACK statement, and would autocommit from then on
	case l.root.Conn().PgConn().TxStatus() == 'I':
		l.isEnded = true
		l.root.Rollback(l.ctx)
		return pgx.ErrTxClosed
	case (o != overtakesQueue || !l.isBatch) && len(l.queued) > 0 && l.err == nil:
		l.err = l.root.SendBatch(l.ctx, l.batchOf(l.queued)).Close()
		l.queued, l.isOvertaken = nil, false
	case len(l.queued) > 0 && !l.isOvertaken && l.err == nil:
		l.isOvertaken = true
		_, l.err = l.root.Exec(l.ctx, "SELECT malote.mark_outbox()")
	}
	return l.err
}

func (l *lease) batchOf(calls []pipeline.Call) *pgx.Batch {
	batch := new(pgx.Batch)
	if l.isOvertaken {
		batch.Queue("SELECT malote.check_outbox_mark()")
	}
	for _, call := range calls {
		sql, args := call.Statement()
		batch.Queue(sql, args...)
	}
	return batch
}

// commit does nothing after a failure of the work.
func (l *lease) commit(last string, failure error) error {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if failure != nil {
		return cmp.Or(l.err, failure)
	}
	calls := l.queued
	l.queued = nil
	if err := l.prepare(followsQueue); err != nil {
		return err
	}
	if len(calls) == 0 {
		l.isEnded = true
		return l.root.Commit(l.ctx)
	}
	// pgx does not learn of this COMMIT. That is safe: a handler that has bypassed the lease has no queue.
	batch := l.batchOf(nil)
	if sql, args := pipeline.Closing(calls); sql != "" {
		batch.Queue(sql, args...)
	} else {
		batch = l.batchOf(calls)
		batch.Queue(last)
	}
	batch.Queue("COMMIT")
	err := l.root.SendBatch(l.ctx, batch).Close()
	l.isEnded = err == nil
	return err
}

func (l *lease) rollback(ctx context.Context) error {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.isEnded {
		return pgx.ErrTxClosed
	}
	l.isEnded = true
	if l.isBusy {
		// Only the socket is safe for concurrent use. The server rolls back, and the pool opens another connection.
		return l.conn.Hijack().PgConn().Conn().Close()
	}
	return l.root.Rollback(ctx) // if it fails, pgx closes the connection
}
