package malote

import (
	"fmt"
	"testing"
)

type byOrder[T any] struct {
	Order *T     `json:"order"`
	Other string `json:"other"`
}

func (m byOrder[T]) MessageType() string { return fmt.Sprintf("%T", *new(T)) }
func (m byOrder[T]) MessageKey() string  { return fmt.Sprint(*m.Order) }

type byOther struct{ byOrder[string] }

func (m byOther) MessageKey() string { return m.Other }

func TestOnlyRepliesWithTheCommandsKeyFieldAreCompared(t *testing.T) {
	key := "9007199254740993"
	for reply, want := range map[Message]string{
		byOrder[string]{}: `{"string":{"order":"9007199254740993"}}`,
		byOrder[int64]{}:  `{"int64":{"order":9007199254740993}}`,
		byOther{}:         `{}`,
		ping{}:            `{}`,
	} {
		s := New[any]("test", nil)
		Command[any, byOrder[string]](s, Replies{Done: reply}, nil)
		if got := constant(s.replyKeys(&s.handlers["string"].subscription, byOrder[string]{&key, key})); string(got) != want {
			t.Errorf("%T: got %s, want %s", reply, got, want)
		}
	}
}
