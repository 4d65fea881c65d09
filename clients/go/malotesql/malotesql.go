// Package malotesql runs a service on database/sql. Handlers get an [*sql.Tx].
//
// # GORM
//
// Pass the pool from db.DB() to [Database]. Use a handler's transaction through a session:
//
//	session := db.WithContext(ctx)
//	session.Statement.ConnPool = tx
//	return session.Create(&invoice).Error
//
// The session's Transaction is a savepoint. Set a deadline inside its function: GORM cannot roll back with a context
// that has expired. The session ignores dbresolver and sql.TxOptions.
//
// A hook publishes in GORM's transaction. With SkipDefaultTransaction, it needs that session or db.Transaction.
//
//	func (i *Invoice) AfterCreate(db *gorm.DB) error {
//		conn := db.Statement.ConnPool
//		if prepared, ok := conn.(*gorm.PreparedStmtTX); ok {
//			conn = prepared.Tx
//		}
//		tx, _ := conn.(*sql.Tx) // Publish refuses nil
//		return service.Publish(db.Statement.Context, tx, Invoiced{Order: i.Order})
//	}
package malotesql

import (
	"context"
	"database/sql"
	"errors"

	"malote.invalid/malote"
	"malote.invalid/malote/internal/pipeline"
	"malote.invalid/malote/internal/share"
)

// Database adapts a pool of any PostgreSQL driver.
//
// It is tested with lib/pq and pgx, and adds at least four round trips to a handler. Open the pool through [Guard].
func Database(db *sql.DB) malote.Database[*sql.Tx] { return database{db, share.Of(db)} }

type database struct {
	db    *sql.DB
	share *share.Share
}

func (d database) Transact(ctx context.Context, first malote.Query, work func(*sql.Tx, string) error, last string) error {
	isHandler := last != ""
	return d.share.Run(ctx, d.size(), isHandler, func() error { return d.transact(ctx, first, work, last) })
}

// IsExhausted reports whether overdue attempts hold all of the handlers' connections.
func (d database) IsExhausted() bool { return d.share.IsExhausted(d.size()) }

func (d database) size() int { return d.db.Stats().MaxOpenConnections }

func (d database) transact(ctx context.Context, first malote.Query, work func(*sql.Tx, string) error, last string) error {
	var givesWay bool
	tx, err := d.db.BeginTx(context.WithValue(ctx, guardKey{}, &givesWay), nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if givesWay {
		first.SQL = pipeline.LimitLocks(first.SQL)
	}
	result, err := d.Query(ctx, tx, first)
	if err != nil {
		return err
	}
	if err := work(tx, result); err != nil {
		return err
	}
	if last != "" {
		if _, err := tx.ExecContext(ctx, last); err != nil {
			return err
		}
	}
	return tx.Commit()
}

func (database) Query(ctx context.Context, tx *sql.Tx, query malote.Query) (string, error) {
	if tx == nil {
		return "", errors.New("malote: the transaction is nil; begin one, such as with GORM's Transaction")
	}
	var result sql.NullString
	if err := tx.QueryRowContext(ctx, query.SQL, query.Args...).Scan(&result); err != nil && !errors.Is(err, sql.ErrNoRows) {
		return "", err
	}
	return result.String, nil
}

func (database) Same(a, b *sql.Tx) bool { return a == b }
