package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"malote.invalid/malote"
)

// provider is the client of the payment provider.
type provider struct{ url, webhook string }

type request struct {
	Reference     string `json:"reference,omitempty"`
	Amount        int64  `json:"amount,omitempty"`
	Card          string `json:"card,omitempty"`
	Authorisation string `json:"authorisation,omitempty"`
	Operation     string `json:"operation,omitempty"` // the idempotency key of the call to undo
	Webhook       string `json:"webhook,omitempty"`
}

type response struct {
	Authorisation string `json:"authorisation"`
	Refund        string `json:"refund"`
	Fee           int64  `json:"fee"`
	Code          string `json:"code"` // only in a refusal
	Detail        string `json:"detail"`
}

// refundOutcome is the body of the provider's webhook.
type refundOutcome struct {
	Refund    string   `json:"refund"`
	Operation string   `json:"operation"`
	Answer    response `json:"answer"`
}

// result is a call that the provider has performed or refused.
type result struct {
	response
	order, key string
	amount     int64
}

// The saga's operation is the idempotency key, so a compensation can name a call whose response was lost.
func operation(ctx context.Context) string {
	return malote.Received(ctx).Attribute("malotesagaoperation")
}
func undone(ctx context.Context) string { return malote.Received(ctx).Attribute("malotesagaundoes") }

func (p provider) authorise(ctx context.Context, c authorise, _ string) (result, error) {
	return p.call(ctx, c.Order, "/authorisations", request{Reference: c.Order, Amount: c.Amount, Card: c.Card})
}

func (p provider) capture(ctx context.Context, c capture, _ string) (result, error) {
	return p.call(ctx, c.Order, "/captures", request{Authorisation: c.Authorisation, Amount: c.Amount})
}

func (p provider) void(ctx context.Context, c void, _ string) (result, error) {
	return p.call(ctx, c.Order, "/voids", request{Operation: undone(ctx)})
}

func (p provider) refund(ctx context.Context, c refund, _ string) (result, error) {
	return p.call(ctx, c.Order, "/refunds", request{Operation: undone(ctx), Webhook: p.webhook})
}

// call returns an error unless the outcome is definite. The sidecar then retries the command.
func (p provider) call(ctx context.Context, order, path string, body request) (result, error) {
	r := result{order: order, key: operation(ctx), amount: body.Amount}
	answer, err := post(ctx, p.url+path, r.key, body)
	if err != nil {
		return r, err
	}
	defer answer.Body.Close()
	if err := json.NewDecoder(answer.Body).Decode(&r.response); err != nil {
		return r, err
	}
	switch answer.StatusCode {
	case http.StatusCreated, http.StatusAccepted:
		return r, nil
	case http.StatusPaymentRequired, http.StatusGone, http.StatusUnprocessableEntity:
		if r.Code != "" && r.Code != "KEY_REUSED" {
			return r, nil
		}
	}
	return r, fmt.Errorf("the provider answered %d %s", answer.StatusCode, r.Code)
}

// A redirect would turn the POST into a GET.
var client = http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}

func post(ctx context.Context, url, key string, body any) (*http.Response, error) {
	data, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Idempotency-Key", key)
	return client.Do(r)
}
