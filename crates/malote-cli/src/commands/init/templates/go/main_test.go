package main

import (
	"os"
	"testing"
)

func TestARequestedGreetingIsSent(t *testing.T) {
	if os.Getenv("DATABASE_URL") == "" {
		t.Fatal("run `malote dev -- go test ./...`, or set DATABASE_URL")
	}
	a, err := newApp(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	published, err := a.TestDeliver(t.Context(), GreetingRequested{Name: "Ada"})
	if err != nil {
		t.Fatal(err)
	}
	if want := (GreetingSent{Name: "Ada", Text: "Hello, Ada!"}); len(published) != 1 || published[0].Message != want {
		t.Errorf("published %+v, want %+v", published, want)
	}
}
