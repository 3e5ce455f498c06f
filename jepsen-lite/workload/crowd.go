package workload

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/jepsen-lite/history"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

const (
	// maxBurstSize stays below the 4,096 connections that a node accepts.
	maxBurstSize = 3_600
	// burstInterval is the pause between two bursts.
	burstInterval = 500 * time.Millisecond
)

// Crowd sends bursts of concurrent requests until ctx ends, and returns how many requests were refused.
// Each burst goes to one node. Half of its requests read the status, and half add to the set. If none is
// refused, the next burst is larger, because the number of requests in flight depends on the machine.
func (c *Clients) Crowd(ctx context.Context) (refused uint64) {
	rng := rand.New(rand.NewPCG(c.seed, 1000))
	c.mu.Lock()
	c.opCounts["set"]++ // so that it is read at the end
	c.mu.Unlock()
	size := c.workload.Crowd
	for ctx.Err() == nil {
		n := c.randomNode(rng)
		if n == nil {
			return refused
		}
		more := c.sendBurst(ctx, n, size)
		refused += more
		if more == 0 {
			size = min(size*3/2, maxBurstSize)
		}
		wait.Sleep(ctx, burstInterval)
	}
	return refused
}

// sendBurst sends size concurrent requests to n, and returns how many were refused.
func (c *Clients) sendBurst(ctx context.Context, n lab.Node, size int) uint64 {
	var all sync.WaitGroup
	var refused atomic.Uint64
	ctx = context.WithoutCancel(ctx) // a request in flight ends by its own timeout
	for i := range size {
		all.Go(func() {
			op := history.Op{Kind: history.Look, Key: "crowd"}
			if i%2 == 0 {
				op = history.Op{Kind: history.Add, Key: "set"}
			}
			if got := c.recorder.runOperation(ctx, n, int(c.recorder.lastProcess.Add(1)), op); got.Type == history.Fail && history.Limits[got.Error] {
				refused.Add(1)
			}
		})
	}
	all.Wait()
	return refused.Load()
}
