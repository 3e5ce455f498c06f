package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/gossip"
)

const (
	rotateNodes = 100
	rotations   = 3
)

// rowRotate is row (j): key rotation in a cluster of 100 nodes. It fails if a request fails or a child
// restarts. The children are exclusive, so a lost lease would cause a restart too.
func (l *lab) rowRotate(ctx context.Context) error {
	return l.withEmptyCluster(gossip.WAN, func(c *realCluster) error {
		for n := 5; n <= rotateNodes; n += 5 { // a few at a time, since the nodes share one machine
			if err := c.growTo(ctx, n); err != nil {
				return err
			}
			if n%25 == 0 {
				l.logProgress("%d nodes run", n)
			}
		}
		text, _ := buildTreeFile("kept", l.argv, rotateNodes, "")
		if err := c.applyAndWait(ctx, "kept", text+"exclusive: true\n"); err != nil {
			return err
		}
		before, err := c.waitUntilHealthy(ctx)
		if err != nil {
			return err
		}
		samples, err := rotateUnderWrites(ctx, c.nodes[1].client, c.nodes[rotateNodes-1].client)
		if err != nil {
			return err
		}
		after, err := c.waitUntilHealthy(ctx)
		if err != nil {
			return err
		}
		if !slices.EqualFunc(before.Trees[0].Children, after.Trees[0].Children, func(a, b apitype.ChildStatus) bool { return a.PID == b.PID }) {
			return errors.New("rotate has restarted a child")
		}
		l.addResult(Result{Row: "j", What: "rotate, 100 nodes with 100 exclusive children, profile wan", Unit: "s", Ours: summarize(samples), goal: goal{stat: byMax, atMost: 30}})
		return nil
	})
}

// rotateUnderWrites rotates the keys several times while a client keeps writing. It returns how many
// seconds each rotation took.
func rotateUnderWrites(ctx context.Context, admin, writer *client.Client) (samples []float64, err error) {
	writing, stop := context.WithCancel(ctx)
	var writes sync.WaitGroup
	var failed error
	writes.Go(func() {
		for i := 0; failed == nil && sleepOrCancel(writing, 50*time.Millisecond) == nil; i++ {
			_, failed = writer.SetSecret(ctx, "other/count", fmt.Append(nil, i))
		}
	})
	for len(samples) < rotations && err == nil {
		began := time.Now()
		_, err = admin.Rotate(ctx)
		samples = append(samples, time.Since(began).Seconds())
	}
	stop()
	writes.Wait()
	return samples, errors.Join(err, failed)
}
