package main

import (
	"context"
	"strconv"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"malote.invalid/malote"
	"malote.invalid/malote/malotepgx"
)

// Each round has its own topic.
var pingTopic string

type pong ping

func (ping) MessageType() string  { return "ping.v1" }
func (ping) MessageTopic() string { return pingTopic }
func (e ping) MessageKey() string { return e.Key }
func (pong) MessageType() string  { return "pong.v1" }
func (e pong) MessageKey() string { return e.Key }

// service is the handler on malote's client.
func service(db *pgxpool.Pool, name, topic, batch string) *malote.Service[pgx.Tx] {
	pingTopic = topic
	size, err := strconv.Atoi(batch)
	check(err)
	s := malote.New(name, malotepgx.Database(db), malote.DefaultBatch(size))
	s.Emits(pong{}, malote.Terminal())
	malote.On(s, func(ctx context.Context, tx pgx.Tx, event ping) error {
		if err := writeEffect(ctx, tx, event); err != nil {
			return err
		}
		return s.Publish(ctx, tx, pong(event))
	}, malote.Emits(pong{}))
	return s
}
