package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/google/uuid"

	"malote.dev/bench/payments/business"
	"malote.dev/bench/payments/must"
)

// patience limits every wait for a contestant.
const patience = 2 * time.Minute

type payment struct {
	id                    string
	amount                int64
	sent, accepted, ended time.Time
}

// client posts payments; any number of goroutines may share it.
type client struct {
	http     *http.Client
	url      string
	isHot    bool
	failures atomic.Int64
}

func newClient(url string, c scenario) *client {
	transport := &http.Transport{MaxIdleConnsPerHost: c.size}
	return &client{http: &http.Client{Timeout: patience, Transport: transport}, url: url, isHot: c.kind == "hot"}
}

// pay posts a new payment, and repeats the request with the same key until it is accepted. Its latency counts from sent.
func (c *client) pay(sent time.Time) *payment {
	key := must.Get(uuid.NewV7()).String()
	p := &payment{amount: 1 + rand.Int64N(1500), sent: sent}
	body := c.body(key, p.amount)
	for {
		id, err := c.post(key, body)
		if err == nil {
			p.id, p.accepted = id, time.Now()
			return p
		}
		if errors.Is(err, syscall.ECONNREFUSED) || time.Since(p.sent) > patience {
			log.Fatalf("a payment was not accepted: %v", err)
		}
		if c.failures.Add(1) == 1 {
			log.Printf("  repeating a request: %v", err)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func (c *client) body(key string, amount int64) string {
	from, to := "alice", "bob"
	if !c.isHot {
		n := rand.IntN(accounts)
		from, to = fmt.Sprint("a", n), fmt.Sprint("a", (n+1+rand.IntN(accounts-1))%accounts)
	}
	// Restate's ingress answers before the handler runs, so there the client chooses the id.
	if strings.HasSuffix(c.url, "/send") {
		return string(must.Get(json.Marshal(business.Payment{ID: key, Amount: amount, From: from, To: to})))
	}
	return fmt.Sprintf(`{"amount":%d,"from":%q,"to":%q}`, amount, from, to)
}

// post returns the payment's id: the one in the response, or else the key.
func (c *client) post(key, body string) (string, error) {
	request := must.Get(http.NewRequest("POST", c.url, strings.NewReader(body)))
	request.Header = http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {key}}
	response, err := c.http.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return "", err
	}
	if response.StatusCode != http.StatusAccepted {
		return "", fmt.Errorf("%s: %s", response.Status, text)
	}
	answer := struct{ ID string }{key}
	err = json.Unmarshal(text, &answer)
	return answer.ID, err
}
