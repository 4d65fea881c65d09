package malotepgx

import "github.com/jackc/pgx/v5"

// openRows holds the lease until pgx closes the rows: on request, after the last one, or after an error.
type openRows struct {
	pgx.Rows
	release func()
}

func (r *openRows) Close() {
	r.Rows.Close()
	r.release()
}

func (r *openRows) Next() bool {
	hasRow := r.Rows.Next()
	if !hasRow {
		r.Close()
	}
	return hasRow
}

func (r *openRows) Scan(into ...any) error {
	defer r.closeIfFailed()
	return r.Rows.Scan(into...)
}

func (r *openRows) Values() ([]any, error) {
	defer r.closeIfFailed()
	return r.Rows.Values()
}

func (r *openRows) closeIfFailed() {
	if r.Err() != nil {
		r.Close()
	}
}

type openRow struct {
	pgx.Row
	release func()
	note    func(error) error
}

func (r *openRow) Scan(into ...any) error {
	defer r.release()
	return r.note(r.Row.Scan(into...))
}

type openBatch struct {
	pgx.BatchResults
	close func() error
}

func (b *openBatch) Close() error { return b.close() }
