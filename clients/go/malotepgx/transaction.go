package malotepgx

import (
	"context"
	"errors"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// borrowed is a handler's transaction, or a savepoint in it. The handler cannot commit it, or use it after its end.
type borrowed struct {
	pgx.Tx
	*lease
}

// Commit keeps a handler from running the commit query, which the database would accept.
func (tx *borrowed) Commit(ctx context.Context) error {
	if tx.Tx != tx.root {
		return tx.endSavepoint(ctx, tx.Tx.Commit)
	}
	return errors.Join(errors.New("malote: a handler must not commit; its transaction was rolled back"), tx.rollback(ctx))
}

func (tx *borrowed) Rollback(ctx context.Context) error {
	if tx.Tx != tx.root {
		return tx.endSavepoint(ctx, tx.Tx.Rollback)
	}
	return tx.rollback(ctx)
}

func (tx *borrowed) endSavepoint(ctx context.Context, end func(context.Context) error) error {
	_, err := use(tx.lease, endsQueue, func() (any, error) { return nil, end(ctx) })
	return err
}

func (tx *borrowed) Begin(ctx context.Context) (pgx.Tx, error) {
	savepoint, err := use(tx.lease, endsQueue, func() (pgx.Tx, error) { return tx.Tx.Begin(ctx) })
	if err != nil {
		return nil, err
	}
	return &borrowed{savepoint, tx.lease}, nil
}

// Conn is nil after the end, when the connection may belong to another request.
func (tx *borrowed) Conn() *pgx.Conn {
	if !tx.expose() {
		return nil
	}
	return tx.Tx.Conn()
}

func (tx *borrowed) LargeObjects() pgx.LargeObjects {
	if !tx.expose() {
		// pgx may not have seen the COMMIT. A failed batch supplies a closed transaction.
		var batch pgx.Batch
		batch.BeginTx(pgx.TxOptions{})
		return pgx.FailedBatchResults(&batch, pgx.ErrTxClosed).Tx().LargeObjects()
	}
	return tx.Tx.LargeObjects()
}

func (tx *borrowed) Prepare(ctx context.Context, name, sql string) (*pgconn.StatementDescription, error) {
	return use(tx.lease, overtakesQueue, func() (*pgconn.StatementDescription, error) { return tx.Tx.Prepare(ctx, name, sql) })
}

func (tx *borrowed) CopyFrom(ctx context.Context, table pgx.Identifier, columns []string, rows pgx.CopyFromSource) (int64, error) {
	return use(tx.lease, overtakesQueue, func() (int64, error) { return tx.Tx.CopyFrom(ctx, table, columns, rows) })
}

func (tx *borrowed) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	return use(tx.lease, orderOf(sql), func() (pgconn.CommandTag, error) { return tx.Tx.Exec(ctx, sql, args...) })
}

func (tx *borrowed) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	if err := tx.acquire(orderOf(sql)); err != nil {
		return pgx.FailedBatchResults(new(pgx.Batch), err).Query()
	}
	rows, err := tx.Tx.Query(ctx, sql, args...)
	open := &openRows{rows, sync.OnceFunc(func() {
		tx.note(rows.Err())
		tx.release()
	})}
	open.closeIfFailed()
	return open, err
}

func (tx *borrowed) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	if err := tx.acquire(orderOf(sql)); err != nil {
		return pgx.FailedBatchResults(new(pgx.Batch), err).QueryRow()
	}
	return &openRow{tx.Tx.QueryRow(ctx, sql, args...), sync.OnceFunc(tx.release), tx.note}
}

func (tx *borrowed) SendBatch(ctx context.Context, batch *pgx.Batch) pgx.BatchResults {
	if err := tx.acquire(endsQueue); err != nil {
		return pgx.FailedBatchResults(batch, err)
	}
	results := tx.Tx.SendBatch(ctx, batch)
	return &openBatch{results, sync.OnceValue(func() error {
		defer tx.release()
		return tx.note(results.Close())
	})}
}
