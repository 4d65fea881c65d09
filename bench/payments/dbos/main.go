// A payment as a DBOS workflow of five steps, in one process, with a fifth database for DBOS itself.
//
// DBOS contacts its Conductor only with an API key, an enterprise feature or DBOS__CLOUD. None of them is set.
package main

import (
	"context"

	"github.com/dbos-inc/dbos-transact-golang/dbos"

	"malote.dev/bench/payments/business"
	"malote.dev/bench/payments/must"
)

var steps = business.Steps()

func pay(ctx dbos.Context, p business.Payment) (_ string, err error) {
	for _, step := range steps {
		run := func(ctx context.Context) (string, error) { return step.Run(ctx, p) }
		if p.Reason, err = dbos.RunAsStep(ctx, run, dbos.WithStepName(step.Name), dbos.WithStepMaxRetries(10)); err != nil {
			return "", err
		}
	}
	return p.Reason, nil
}

func main() {
	system := must.Get(dbos.NewContext(context.Background(), dbos.Config{AppName: "payments", DatabaseURL: business.URL("dbos")}))
	dbos.RegisterWorkflow(system, pay)
	must.Do(dbos.Launch(system))
	business.Serve(func(_ context.Context, key string, p business.Payment) (string, error) {
		p.ID = key
		_, err := dbos.RunWorkflow(system, pay, p, dbos.WithWorkflowID(key))
		return key, err
	})
}
