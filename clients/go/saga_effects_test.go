package malote_test

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"malote.invalid/malote"
	"malote.invalid/malote/malotesql"
)

// addCharge adds a saga with a function, and with an effect that is its own undo.
func addCharge[Tx any](s *malote.Service[Tx], run func(ctx context.Context, key string) error) {
	effect := malote.EffectFunc(func(ctx context.Context, _ tripID, key string) (ticket, error) { return ticket{"é"}, run(ctx, key) })
	hold := malote.Func(func(ctx context.Context, _ Tx, _ tripID) (none, error) { return none{}, run(ctx, "") })
	malote.AddSaga(s, tripWith(
		malote.Send{Name: "hold", Command: hold},
		malote.Send{Name: "charge", Command: effect, Undo: []malote.Undo{{Command: effect}}},
	))
}

func stepEvent(kind string) string { return `{"type":"` + kind + `","data":{"id":"t1"}}` }

func TestALateSuccessIsRecorded(t *testing.T) { onEachAdapter(t, testLateSuccess, testLateSuccess) }

func testLateSuccess[Tx any](t *testing.T, db malote.Database[Tx], admin *sql.DB) {
	must(admin.Exec(`
		CREATE TABLE late (token text, reply text);
		DROP FUNCTION IF EXISTS malote.reply_late;
		CREATE FUNCTION malote.reply_late(text, text, text, text) RETURNS boolean LANGUAGE sql
		AS $$INSERT INTO late VALUES ($1, concat_ws(' ', $2, $3, $4)) RETURNING true$$`))
	s, log := loggedService(db)
	var during func() error
	addCharge(s, func(context.Context, string) error { return during() })
	// The sidecar disconnects while the function runs. A token's second request is not admitted.
	deliver := func(kind, token string, result error) string {
		ctx, disconnect := context.WithCancel(t.Context())
		defer disconnect()
		during = func() error {
			if kind != "trip.hold" {
				disconnect()
			}
			return result
		}
		return answer(s, request(ctx, "key", token, stepEvent(kind)))
	}
	late := func(token string) (replies string) {
		must(0, admin.QueryRow("SELECT coalesce(string_agg(reply, ''), '') FROM late WHERE token = $1", token).Scan(&replies))
		return replies
	}
	for kind, want := range map[string]string{
		"trip.charge":      `trip.charge.done {"ticket":"é"} trip.replies`,
		"trip.charge.undo": `trip.charge.undo.done {"ticket":"é"} trip.replies`,
		"trip.hold":        "",
	} {
		token := newToken(admin, kind, true)
		expect(t, deliver(kind, token, nil), "204")
		deliver(kind, token, malote.Refuse("declined"))
		deliver(kind, token, errors.New("failed"))
		expect(t, late(token), "")
		expect(t, deliver(kind, token, nil), "204")
		expect(t, late(token), want)
	}

	token := newToken(admin, "trip.charge", true)
	deliver("trip.charge", token, nil)
	must(admin.Exec("DROP TABLE late"))
	expect(t, deliver("trip.charge", token, nil), "500 SQLSTATE_42P01")
	must(admin.Exec("DROP FUNCTION malote.reply_late"))
	log.Reset()
	expect(t, deliver("trip.charge", token, nil), "204")
	expectError(t, log, "malote migrate")
	expect(t, strings.Contains(log.String(), "é"), false)
}

func TestAnEffectsRefusalCanBeWithheld(t *testing.T) { onEachAdapter(t, testWithheld, testWithheld) }

func testWithheld[Tx any](t *testing.T, db malote.Database[Tx], admin *sql.DB) {
	must(admin.Exec(`CREATE OR REPLACE FUNCTION malote.reply_bytes(type text, payload bytea, key text, topic text) RETURNS uuid
		LANGUAGE plpgsql AS $$BEGIN RAISE object_in_use; END$$`))
	s, log := loggedService(db)
	var result error
	addCharge(s, func(context.Context, string) error { return result })
	deliver := func(kind string, err error) string {
		result = err
		return answer(s, request(t.Context(), "key", newToken(admin, kind, true), stepEvent(kind)))
	}
	expect(t, deliver("trip.charge", malote.Refuse("declined")), "409 RefusalWithheld 10")
	expect(t, []int{strings.Count(log.String(), "\n"), strings.Count(log.String(), "ERROR")}, []int{1, 0})
	expect(t, deliver("trip.charge", &pgconn.PgError{Code: "55006"}), "500 SQLSTATE_55006")
	expect(t, deliver("trip.hold", malote.Refuse("declined")), "500 SQLSTATE_55006")
}

func TestAnUndoGetsTheEffectsKey(t *testing.T) {
	db := must(sql.Open("postgres", createDatabase(t)))
	defer db.Close()
	s, log := loggedService(malotesql.Database(db))
	var ownKey, effectKey string
	addCharge(s, func(ctx context.Context, key string) (err error) {
		if ownKey = key; malote.Received(ctx).Type == "trip.charge.undo" {
			effectKey, err = malote.EffectKey(ctx)
		}
		return err
	})
	undo := func(attribute string) string {
		body := strings.Replace(stepEvent("trip.charge.undo"), "{", "{"+attribute, 1)
		return answer(s, request(t.Context(), "own", newToken(db, "trip.charge.undo", true), body))
	}
	expect(t, []string{undo(`"maloteeffectkey":"earlier",`), ownKey, effectKey}, []string{"204", "own", "earlier"})
	expect(t, undo(""), "500 MissingEffectKey")
	expectError(t, log, "sidecar")

	deliver := func(kind, id string, options ...malote.PublishOption) string {
		must(s.TestDeliver(t.Context(), malote.Derived{Type: kind, Key: id, Payload: tripID{id}}, options...))
		return ownKey
	}
	charged, other := deliver("trip.charge", "t1"), deliver("trip.charge", "t2")
	deliver("trip.charge.undo", "t1")
	expect(t, effectKey, charged)
	deliver("trip.charge.undo", "t1", malote.Header("maloteeffectkey", "given"))
	expect(t, effectKey, "given")
	deliver("trip.charge.undo", "never charged")
	expect(t, slices.Contains([]string{"", "given", charged, other, ownKey}, effectKey), false)
}

func TestUniqueKeysAddOneMember(t *testing.T) {
	unique, want := booking, exactly(booking.Document())
	unique.UniqueKeys, want["unique_keys"] = true, true
	expect(t, exactly(unique.Document()), want)
	expect(t, unique.Check(t.Context()), nil)
}

func TestARepeatedEffectRepliesOnce(t *testing.T) {
	onEachAdapter(t, testRepeatedEffect, testRepeatedEffect)
}

// Unlike testLateSuccess, it calls the schema's own reply_late.
func testRepeatedEffect[Tx any](t *testing.T, db malote.Database[Tx], admin *sql.DB) {
	s, log := loggedService(db)
	addCharge(s, func(context.Context, string) error { return nil })
	must(admin.Exec("DELETE FROM malote.outbox"))
	for _, want := range []int{1, 0} {
		published := must(s.TestDeliver(t.Context(), malote.Derived{Type: "trip.charge", Key: "t1", Payload: tripID{"t1"}}, malote.ID(t.Name())))
		expect(t, len(published), want)
	}
	var replies int
	must(0, admin.QueryRow("SELECT count(*) FROM malote.outbox").Scan(&replies))
	expect(t, []any{replies, log.String()}, []any{1, ""})
}
