package malotepgx

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
)

const maxQueued = 256

var errBusy = errors.New("malote: the transaction is in use; close its rows and batches, and wait for goroutines that use it")

// A lease lends a connection to one statement at a time, until its transaction ends.
type lease struct {
	ctx  context.Context
	conn *pgxpool.Conn
	root pgx.Tx

	mutex   sync.Mutex
	isEnded bool
	// A statement is running, or its results are open. Nothing else may touch the connection.
	isBusy bool
	// The publications of a batch, which share one round trip.
	queued pgx.Batch
	// Set once the handler may use savepoints, which would not undo queued statements.
	isDirect bool
	// The failure of a queued statement. It fails the transaction, whatever the handler returns.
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

func (l *lease) enqueue(query malote.Query) bool {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.isEnded || l.isDirect || l.queued.Len() >= maxQueued {
		return false
	}
	l.queued.Queue(query.SQL, query.Args...)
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

func use[T any](l *lease, o order, statement func() (T, error)) (result T, err error) {
	if err := l.acquire(o); err != nil {
		return result, err
	}
	defer l.release()
	return statement()
}

// expose precedes statements that bypass the lease. It returns false if the transaction has ended.
func (l *lease) expose() bool {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if err := l.prepare(endsQueue); l.queued.Len() > 0 {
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
	case o != overtakesQueue && l.queued.Len() > 0 && l.err == nil:
		l.err = l.root.SendBatch(l.ctx, &l.queued).Close()
		l.queued = pgx.Batch{}
	}
	return l.err
}

// commit does nothing after a failure of the work.
func (l *lease) commit(failure error) error {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if failure != nil {
		return cmp.Or(l.err, failure)
	}
	if err := l.prepare(followsQueue); err != nil {
		return err
	}
	l.isEnded = true
	return l.root.Commit(l.ctx)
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
