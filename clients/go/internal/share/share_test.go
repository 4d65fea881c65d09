package share

import (
	"context"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestABacklogLeavesConnectionsToRoutesAndToThePool(t *testing.T) {
	for size, want := range map[int][2]int32{0: {20, 40}, 1: {1, 1}, 4: {2, 3}, 10: {7, 9}} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			pool := new(string)
			var held atomic.Int32
			for i, isHandler := range []bool{true, false} {
				for range 20 {
					go Of(pool).Run(ctx, size, isHandler, func() error { held.Add(1); <-ctx.Done(); return nil })
				}
				if synctest.Wait(); held.Load() != want[i] {
					t.Errorf("%d of %d connections are held, want %d", held.Load(), size, want[i])
				}
			}
			runtime.KeepAlive(pool)
		})
	}
}
