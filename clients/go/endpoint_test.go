package malote

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"math/rand"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestOnlyAnUnchangedRecentRequestVerifies(t *testing.T) {
	random, now := rand.New(rand.NewSource(1)), time.Unix(1800000000, 0)
	for range 200 {
		key := make([]byte, 24+random.Intn(40))
		random.Read(key)
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte("id.1800000000.body"))
		parts := [][]byte{[]byte("id"), []byte("1800000000"), base64.StdEncoding.AppendEncode([]byte("v1,"), mac.Sum(nil)), []byte("body")}
		verifies := func(secrets string, age time.Duration) bool {
			header := http.Header{"Webhook-Id": {string(parts[0])}, "Webhook-Timestamp": {string(parts[1])}, "Webhook-Signature": {"v1,old " + string(parts[2])}}
			return newVerifier(secrets).verify(header, parts[3], now.Add(age)) == nil
		}
		secret, other := base64.StdEncoding.EncodeToString(key), strings.Repeat("A", 32)
		if !verifies(other+",whsec_"+secret, time.Minute) || !verifies(strings.TrimRight(secret, "=")+"\n"+other, 0) {
			t.Fatal("a valid request was refused")
		}
		if verifies(other, 0) || verifies("", 0) || verifies(secret+" whsec_", 0) || verifies(secret, time.Hour) || verifies(secret, -time.Hour) {
			t.Fatal("a wrong secret or time was accepted")
		}
		part := parts[random.Intn(len(parts))]
		part[random.Intn(len(part))] ^= 1 << random.Intn(8)
		if verifies(secret, 0) {
			t.Fatalf("%q was accepted", parts)
		}
	}
}

func TestAResponseNamesAnErrorWithoutItsMessage(t *testing.T) {
	secret := errors.New("secret")
	for want, err := range map[string]error{
		"500 map[Malote-Error:[Error]]":          secret,
		"500 map[Malote-Error:[PathError]]":      errors.Join(secret, &fs.PathError{Err: secret}),
		"500 map[Malote-Error:[url.Error]]":      &url.Error{Err: secret},
		"500 map[Malote-Error:[SQLSTATE_23505]]": &pgconn.PgError{Code: "23505"},
		"422 map[Malote-Reject:[a b]]":           Reject("a\r\n\x00b"),
		"422 map[Malote-Reject:[rejected]]":      Reject(" "),
		"409 map[Retry-After:[1]]":               Defer(-time.Hour),
		"409 map[Retry-After:[2]]":               Defer(1001 * time.Millisecond),
	} {
		header := http.Header{}
		if got := fmt.Sprint(statusOf(fmt.Errorf("wrapped: %w", err), false, header), header); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestADamagedBodyIsRefusedOrHasAttributesForEachEvent(t *testing.T) {
	const event = `{"type":"a","time":"2030-01-01T00:00:00Z","data":{"n":1e999},"tenant":"t","maloteattempt":"x"}`
	random, header := rand.New(rand.NewSource(1)), http.Header{"Malote-Attempt": {"x"}}
	for _, body := range []string{event, "[" + event + "," + event + "]"} {
		if d, ok := readDelivery(header, []byte(body)); !ok || d.events[0].Attribute("tenant") != "t" || d.events[0].Time.Year() != 2030 {
			t.Fatalf("read %+v", d)
		}
		for range 5000 {
			if d, ok := readDelivery(header, []byte(body[:random.Intn(len(body))]+body[random.Intn(len(body)):])); ok {
				d.events[len(d.events)-1].Attribute("tenant")
			}
		}
	}
}

type ping struct{}

func (ping) MessageType() string { return "ping.v1" }
func (ping) MessageKey() string  { return "k" }

func TestAnInvalidRegistrationPanics(t *testing.T) {
	handle := func(context.Context, any, ping) error { return nil }
	for want, mistake := range map[string]func(*Service[any]){
		"already has a handler": func(s *Service[any]) { On(s, handle); On(s, handle) },
		"first use":             func(s *Service[any]) { s.Declaration(); On(s, handle) },
		"struct value":          func(s *Service[any]) { On[any, *ping](s, nil) },
		"have the type":         func(s *Service[any]) { s.Emits(ping{}); s.Emits(struct{ ping }{}) },
		"cannot take batches":   func(s *Service[any]) { Effect(s, noCall[ping], handle, Batch(2)) },
		"needs Replies.Done":    func(s *Service[any]) { Command[any, ping](s, Replies{}, nil) },
	} {
		t.Run(want, func(t *testing.T) {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Error(got)
				}
			}()
			mistake(New[any]("test", nil))
		})
	}
}
