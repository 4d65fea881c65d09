package main

import (
	"log"
	"time"
)

// pendingNotices is the number of payments that have ended and have no notice yet.
func pendingNotices() int64 {
	ended := queryNumber("payment", `SELECT count(*) FROM payments WHERE status IN ('SETTLED', 'REJECTED', 'FAILED')`)
	return max(0, ended-queryNumber("notification", `SELECT count(*) FROM notifications`))
}

func awaitNotices() {
	for deadline := time.Now().Add(patience); pendingNotices() > 0; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			log.Fatalf("%d notices are missing after %s", pendingNotices(), patience)
		}
	}
}

// check ends the program unless the databases hold exactly what the clients have paid, each payment settled once.
func check(paid totals) {
	const wrongBalances = `SELECT count(*) FROM accounts WHERE balance <> opening +
		(SELECT coalesce(sum(CASE side WHEN 'CREDIT' THEN amount ELSE -amount END), 0) FROM entries WHERE account = name)`
	failed := false
	expect := func(what string, expected int64, database, query string) {
		if found := queryNumber(database, query); found != expected {
			log.Printf("%s: expected %d, found %d", what, expected, found)
			failed = true
		}
	}
	expect("payments", paid.payments, "payment", `SELECT count(*) FROM payments`)
	expect("settled payments", paid.payments, "payment", `SELECT count(*) FROM payments WHERE status = 'SETTLED'`)
	expect("decisions", paid.payments, "fraud", `SELECT count(*) FROM decisions`)
	expect("notices", paid.payments, "notification", `SELECT count(*) FROM notifications`)
	expect("ledger entries", 2*paid.payments, "ledger", `SELECT count(*) FROM entries`)
	expect("sum of debits", paid.amount, "ledger", `SELECT coalesce(sum(amount), 0) FROM entries WHERE side = 'DEBIT'`)
	expect("money created or lost", 0, "ledger", `SELECT sum(balance) - sum(opening) FROM accounts`)
	expect("balances that differ from their entries", 0, "ledger", wrongBalances)
	if failed {
		log.Fatal("the check failed")
	}
	log.Printf("  %d payments, each settled once; the money adds up", paid.payments)
}
