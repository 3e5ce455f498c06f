package bench

import (
	"context"
	"fmt"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/gossip"
)

// Two equal clusters differ by more than TLS costs, so the restarts are spread over several pairs.
const (
	tlsPairs    = 10
	tlsRestarts = 200 // in each cluster
)

// tlsSamples are those of the clusters with TLS, or of those without, in ms.
type tlsSamples struct{ restart, init, join []float64 }

// rowTLS is row (h): clusters with and without TLS, in turns.
func (l *lab) rowTLS(ctx context.Context) error {
	var with, without tlsSamples
	var ratios, logins []float64
	for pair := range tlsPairs {
		err := l.withPair(gossip.LAN, func(plain, closed *ours) error {
			a, err := l.form(ctx, plain, fmt.Sprint("plain", pair), &without)
			if err != nil {
				return err
			}
			b, err := l.form(ctx, closed, fmt.Sprint("closed", pair), &with)
			if err != nil {
				return err
			}
			if err := l.restarts(ctx, tlsRestarts, a, b); err != nil {
				return err
			}
			without.restart, with.restart = append(without.restart, a.samples...), append(with.restart, b.samples...)
			ratios = append(ratios, 100*summarize(b.samples).Median/summarize(a.samples).Median)
			took, err := firstLogin(ctx, closed.nodes[0].client)
			logins = append(logins, ms(took))
			return err
		})
		if err != nil {
			return err
		}
	}
	beside := func(what string, floor, ours []float64, g goal) {
		g.stat = byMedian
		l.report(Result{Row: "h", What: what, Unit: "ms", Floor: "the same nodes without TLS and keys", Bare: summarize(floor), Ours: summarize(ours), goal: g})
	}
	beside("crash → main(), child on a follower", without.restart, with.restart, goal{times: 1.03})
	beside("the same", without.restart, with.restart, goal{beyond: 0.05})
	spread := summarize(ratios)
	l.report(Result{Row: "h", What: "the same, ours / floor in each pair of clusters; the best is " + number(spread.Min), Unit: "%", Ours: spread})
	beside("init → the node leads and is alive", without.init, with.init, goal{beyond: 200})
	beside("join → the node is alive", without.join, with.join, goal{beyond: 200})
	l.report(Result{Row: "h", What: "login → status", Unit: "ms", Ours: summarize(logins), goal: goal{stat: byMax, most: 2000}})
	return nil
}

// form starts the nodes of a cluster one by one, and then a child on a follower.
func (l *lab) form(ctx context.Context, c *ours, name string, s *tlsSamples) (*contender, error) {
	for i, samples := range []*[]float64{&s.init, &s.join} {
		began := time.Now()
		if err := c.grow(ctx, i+1); err != nil {
			return nil, err
		}
		*samples = append(*samples, ms(time.Since(began)))
	}
	if err := c.add(); err != nil {
		return nil, err
	}
	status, err := c.whole(ctx)
	if err != nil {
		return nil, err
	}
	_, follower := c.roles(status)
	text, paths := tree(name, l.argv, 1, follower.name)
	return &contender{name: paths[0]}, c.settle(ctx, name, text)
}

// firstLogin returns the time from a login word to the status.
func firstLogin(ctx context.Context, root *client.Client) (time.Duration, error) {
	got, err := root.Grant(ctx, "ann", api.Grant{Role: access.View.String()})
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
