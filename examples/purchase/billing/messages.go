package main

import "malote.invalid/malote"

// A command has derived replies, and the result R.
type command[R any] struct {
	malote.Returns[R]
	Order string `json:"order"`
}

func (c command[R]) MessageKey() string { return c.Order }
func (command[R]) MessageTopic() string { return "billing.commands.v1" }

type authorise struct {
	command[hold]
	Amount int64  `json:"amount"`
	Card   string `json:"card"`
}

type hold struct {
	Authorisation string `json:"authorisation"`
}

type capture struct {
	command[malote.None]
	Amount        int64  `json:"amount"`
	Authorisation string `json:"authorisation"`
}

type (
	void   struct{ command[malote.None] }
	refund struct{ command[malote.None] }
)

func (authorise) MessageType() string { return "payment.authorise.v1" }
func (capture) MessageType() string   { return "payment.capture.v1" }
func (void) MessageType() string      { return "payment.void.v1" }
func (refund) MessageType() string    { return "payment.refund.v1" }
