// A payment as a Restate handler of five runs. Clients send it through Restate's ingress, with an idempotency key.
package main

import (
	"context"
	"log/slog"
	"os"

	restate "github.com/restatedev/sdk-go"
	"github.com/restatedev/sdk-go/server"

	"malote.dev/bench/payments/business"
	"malote.dev/bench/payments/must"
)

type Payments struct{ steps []business.Step }

func (s Payments) Pay(ctx restate.Context, p business.Payment) (string, error) {
	for _, step := range s.steps {
		run := func(ctx restate.RunContext) (string, error) { return step.Run(ctx, p) }
		reason, err := restate.Run(ctx, run, restate.WithName(step.Name))
		if err != nil {
			return "", err
		}
		p.Reason = reason
	}
	return p.Reason, nil
}

func main() {
	// no other contestant logs each payment
	quiet := slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn})
	endpoint := server.NewRestate().WithLogger(quiet, true).Bind(restate.Reflect(Payments{business.Steps()}))
	must.Do(endpoint.Start(context.Background(), os.Getenv("HTTP")))
}
