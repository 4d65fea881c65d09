package malote_test

import (
	"context"
	"database/sql"
	"time"

	"malote.invalid/malote"
)

// The saga of examples/purchase.
var purchase = malote.Saga[purchaseState]{
	Name: "purchase", Version: 1, Key: "order", Defaults: because("NOT_FINISHED"),
	Steps: []malote.Step{
		malote.Send{
			Command: reserve{}, Within: time.Minute, Refused: because("OUT_OF_STOCK"),
			Undo: []malote.Undo{{Command: release{}, Within: time.Minute}},
		},
		malote.WaitFor{
			Signal: orderApproved{}, RefusedBy: orderRejected{}, Within: 48 * time.Hour, Refused: because("NOT_APPROVED"),
			When: malote.Path("state.amount").Gte(1_000_000),
		},
		malote.Send{
			Command: authorise{}, Within: time.Minute, Refused: because("DECLINED"),
			Undo: []malote.Undo{{Command: void{}, Within: time.Minute}},
		},
		malote.Send{Command: keep{}, Within: time.Minute, Refused: because("OUT_OF_STOCK"), NothingToUndo: true},
		malote.Send{
			Command: capture{}, Within: time.Minute, Refused: because("NOT_CAPTURED"), Pivot: true,
			Undo: []malote.Undo{{Command: repay{}, OnRequest: true, Within: 6 * time.Hour}},
		},
		malote.Send{
			Name: "confirm", Command: malote.Func(unchanged[keyed]), Within: time.Minute,
			Undo: []malote.Undo{{Command: malote.Func(unchanged[keyed]), OnRequest: true, Within: time.Minute}},
		},
		malote.Send{Command: ship{}, Within: time.Minute, Undo: []malote.Undo{{Command: recall{}, OnRequest: true, Within: time.Minute}}},
	},
	OnEnd: map[malote.SagaStatus]malote.EndEvent{malote.SagaCompensated: {Event: compensated{}}},
}

func unchanged[In any](context.Context, *sql.Tx, In) (malote.None, error) { return malote.None{}, nil }

func because(reason string) malote.Fields { return malote.Fields{"reason": reason} }

type (
	purchaseState struct {
		keyed
		Lines         []line `json:"lines"`
		Amount        int64  `json:"amount"`
		Card          string `json:"card"`
		Address       string `json:"address"`
		Authorisation string `json:"authorisation,omitempty"`
		Reason        string `json:"reason,omitempty"`
	}
	orderCommand struct {
		keyed
		malote.Returns[malote.None]
	}
	toInventory struct{ orderCommand }
	toBilling   struct{ orderCommand }
	toShipping  struct{ orderCommand }
	reserve     struct {
		toInventory
		Lines []line `json:"lines"`
	}
	keep      struct{ toInventory }
	release   struct{ toInventory }
	authorise struct {
		malote.Returns[authorised]
		toBilling
		Amount int64  `json:"amount"`
		Card   string `json:"card"`
	}
	void    struct{ toBilling }
	capture struct {
		toBilling
		Amount        int64  `json:"amount"`
		Authorisation string `json:"authorisation"`
	}
	repay struct{ toBilling }
	ship  struct {
		toShipping
		Lines   []line `json:"lines"`
		Address string `json:"address"`
	}
	recall     struct{ toShipping }
	authorised struct {
		Authorisation string `json:"authorisation"`
	}
	orderApproved struct{ keyed }
	orderRejected struct{ keyed }
	compensated   struct {
		keyed
		Reason string `json:"reason"`
	}
)

func (reserve) MessageType() string       { return "stock.reserve.v1" }
func (keep) MessageType() string          { return "stock.keep.v1" }
func (release) MessageType() string       { return "stock.release.v1" }
func (authorise) MessageType() string     { return "payment.authorise.v1" }
func (void) MessageType() string          { return "payment.void.v1" }
func (capture) MessageType() string       { return "payment.capture.v1" }
func (repay) MessageType() string         { return "payment.refund.v1" }
func (ship) MessageType() string          { return "shipment.request.v1" }
func (recall) MessageType() string        { return "shipment.cancel.v1" }
func (orderApproved) MessageType() string { return "order.approved.v1" }
func (orderRejected) MessageType() string { return "order.rejected.v1" }
func (compensated) MessageType() string   { return "purchase.compensated.v1" }

func (toInventory) MessageTopic() string { return "inventory.commands.v1" }
func (toBilling) MessageTopic() string   { return "billing.commands.v1" }
func (toShipping) MessageTopic() string  { return "shipping.commands.v1" }
