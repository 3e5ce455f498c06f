package bench

import (
	"context"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/gossip"
)

// setupCount is the number of clusters that row (h) creates.
const setupCount = 10

// setupSamples holds the times of row (h), in milliseconds.
type setupSamples struct{ init, join, login []float64 }

// rowSetup is row (h): the first steps with a new cluster.
func (l *lab) rowSetup(ctx context.Context) error {
	var s setupSamples
	for range setupCount {
		if err := l.withEmptyCluster(gossip.LAN, func(c *realCluster) error { return s.measureCluster(ctx, c) }); err != nil {
			return err
		}
	}
	l.addResult(Result{Row: "h", What: "init → the node leads and is alive", Unit: "ms", Ours: summarize(s.init)})
	l.addResult(Result{Row: "h", What: "join → the node is alive", Unit: "ms", Ours: summarize(s.join)})
	l.addResult(Result{Row: "h", What: "login → status", Unit: "ms", Ours: summarize(s.login), goal: goal{stat: byMax, atMost: 2000}})
	return nil
}

// measureCluster starts two nodes of an empty cluster one by one, logs in, and adds the times to s.
func (s *setupSamples) measureCluster(ctx context.Context, c *realCluster) error {
	for i, samples := range []*[]float64{&s.init, &s.join} {
		began := time.Now()
		if err := c.growTo(ctx, i+1); err != nil {
			return err
		}
		*samples = append(*samples, toMillis(time.Since(began)))
	}
	took, err := timeFirstLogin(ctx, c.nodes[0].client)
	s.login = append(s.login, toMillis(took))
	return err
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
