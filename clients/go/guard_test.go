package malote_test

import (
	"database/sql"
	"database/sql/driver"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/lib/pq"

	"malote.invalid/malote/malotesql"
)

func TestGuardRefusesOnlyTheEndOfAHandlersTransaction(t *testing.T) {
	address := createDatabase(t)
	for _, connector := range []driver.Connector{must(pq.NewConnector(address)), stdlib.GetConnector(*must(pgx.ParseConfig(address)))} {
		pool := sql.OpenDB(malotesql.Guard(connector))
		defer pool.Close()
		pool.SetMaxOpenConns(1)
		prepared := must(pool.Prepare("SELECT $1::int"))
		for statement, ends := range map[string]bool{
			"ROLLBACK": true, "/* x */ End Work;": true, "SELECT 1; abort; SELECT 2": true, "COMMIT AND CHAIN -- x": true,
			"SAVEPOINT s; ROLLBACK WORK TO s": false, `SELECT '; commit;', E'\'; commit;' AS "; commit;"`: false,
			"DO $a$ BEGIN PERFORM $$; commit;$$; END; $a$": false,
		} {
			var next error
			err := handle(t, malotesql.Database(pool), func(tx *sql.Tx) error {
				must(tx.Stmt(prepared).Exec(1))
				tx.Exec(statement)
				next = errorOf(tx.Exec("SELECT 1"))
				return nil
			})
			expect(t, []any{statement, next != nil, err != nil}, []any{statement, ends, ends})
			must(pool.Exec("BEGIN; COMMIT"))
		}
	}
}
