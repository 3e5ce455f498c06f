package bench

import (
	"context"
	"fmt"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/gossip"
)

// Two identical clusters differ by more than the cost of TLS, so the restarts are spread over several
// pairs of clusters.
const (
	tlsPairs    = 10
	tlsRestarts = 200 // in each cluster
)

// tlsSamples holds the times, in milliseconds, of either the clusters with TLS or the clusters without.
type tlsSamples struct{ restart, init, join []float64 }

// rowTLS is row (h): it compares clusters with and without TLS, in turns.
func (l *lab) rowTLS(ctx context.Context) error {
	var with, without tlsSamples
	var ratios, logins []float64
	for pair := range tlsPairs {
		err := l.withPair(gossip.LAN, func(plain, closed *realCluster) error {
			a, err := l.timeClusterSetup(ctx, plain, fmt.Sprint("plain", pair), &without)
			if err != nil {
				return err
			}
			b, err := l.timeClusterSetup(ctx, closed, fmt.Sprint("closed", pair), &with)
			if err != nil {
				return err
			}
			if err := l.timeRestartsInTurns(ctx, tlsRestarts, a, b); err != nil {
				return err
			}
			without.restart, with.restart = append(without.restart, a.samples...), append(with.restart, b.samples...)
			ratios = append(ratios, 100*summarize(b.samples).Median/summarize(a.samples).Median)
			took, err := timeFirstLogin(ctx, closed.nodes[0].client)
			logins = append(logins, toMillis(took))
			return err
		})
		if err != nil {
			return err
		}
	}
	beside := func(what string, floor, ours []float64, g goal) {
		g.stat = byMedian
		l.addResult(Result{Row: "h", What: what, Unit: "ms", Floor: "the same nodes without TLS and keys", Bare: summarize(floor), Ours: summarize(ours), goal: g})
	}
	beside("crash → main(), child on a follower", without.restart, with.restart, goal{maxRatio: 1.03})
	beside("the same", without.restart, with.restart, goal{maxExcess: 0.05})
	spread := summarize(ratios)
	l.addResult(Result{Row: "h", What: "the same, ours / floor in each pair of clusters; the best is " + formatNumber(spread.Min), Unit: "%", Ours: spread})
	beside("init → the node leads and is alive", without.init, with.init, goal{maxExcess: 200})
	beside("join → the node is alive", without.join, with.join, goal{maxExcess: 200})
	l.addResult(Result{Row: "h", What: "login → status", Unit: "ms", Ours: summarize(logins), goal: goal{stat: byMax, atMost: 2000}})
	return nil
}

// timeClusterSetup starts the nodes of a cluster one by one, and records the times of init and join in
// s. Then it starts a child on a follower.
func (l *lab) timeClusterSetup(ctx context.Context, c *realCluster, name string, s *tlsSamples) (*restartMethod, error) {
	for i, samples := range []*[]float64{&s.init, &s.join} {
		began := time.Now()
		if err := c.growTo(ctx, i+1); err != nil {
			return nil, err
		}
		*samples = append(*samples, toMillis(time.Since(began)))
	}
	if err := c.addNode(); err != nil {
		return nil, err
	}
	status, err := c.waitUntilHealthy(ctx)
	if err != nil {
		return nil, err
	}
	_, follower := c.leaderAndFollower(status)
	text, paths := buildTreeFile(name, l.argv, 1, follower.name)
	return &restartMethod{name: paths[0]}, c.applyAndWait(ctx, name, text)
}

// timeFirstLogin returns the time from using a login token to receiving the first status.
func timeFirstLogin(ctx context.Context, root *client.Client) (time.Duration, error) {
	got, err := root.Grant(ctx, "ann", apitype.Grant{Role: access.View.String()})
	if err != nil {
		return 0, err
	}
	word, err := access.NewLogin(got.Addresses, got.CA, got.Invitation)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	account, err := client.Login(ctx, word)
	if err != nil {
		return 0, err
	}
	ann, err := client.New(account.Config())
	if err != nil {
		return 0, err
	}
	defer ann.Close()
	_, err = ann.Status(ctx)
	return time.Since(began), err
}
