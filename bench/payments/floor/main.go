// The floor: the business statements and their five commits, with nothing that would finish a payment after a crash.
package main

import (
	"context"

	"malote.dev/bench/payments/business"
	"malote.dev/bench/payments/must"
)

func main() {
	steps := business.Steps()
	business.Serve(func(ctx context.Context, key string, p business.Payment) (string, error) {
		p.ID = key
		if _, err := steps[0].Run(ctx, p); err != nil {
			return "", err
		}
		go func() {
			for _, step := range steps[1:] {
				p.Reason = must.Get(step.Run(context.Background(), p))
			}
		}()
		return key, nil
	})
}
