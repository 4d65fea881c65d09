package malote

import (
	"strings"
	"testing"
)

type plainEvent struct{ ID string }
type keyedEvent struct{ ID string }

func (plainEvent) MessageType() string    { return "plain.v1" }
func (e plainEvent) MessageKey() string   { return e.ID }
func (keyedEvent) MessageType() string    { return "keyed.v1" }
func (e keyedEvent) MessageKey() string   { return e.ID }
func (keyedEvent) MessageKeyedBy() string { return "order" }

func TestKeyedByIsDeclaredOnlyWhereItIsGiven(t *testing.T) {
	s := New[any]("shop", nil)
	s.Emits(plainEvent{})
	s.Emits(keyedEvent{})
	declaration := string(s.Declaration())
	if strings.Count(declaration, "keyed_by") != 1 || !strings.Contains(declaration, `"keyed_by": "order"`) {
		t.Fatal(declaration)
	}
}
