package node

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/decide/profiles"
)

// An embedded node that joins without Options.Profile gets the profile of its cluster, as with the command join. But it must
// also start while the other node is down. It then assumes the default, and keeps asking. If the assumption was wrong, the
// leader would refuse the node for good, so the node stops, and its next start has the right profile.

const (
	profileWaitAtStart  = 2 * time.Second
	profilePollInterval = 100 * time.Millisecond
)

// joinCluster prepares the data dir of a node that joins. It reports whether the node's profile is only assumed.
func (e *Embed) joinCluster(ctx context.Context) (isProfileAssumed bool, err error) {
	s, err := Join(e.Dir, e.Join, e.Token, e.Options)
	if err != nil || e.Profile != "" || s.Bootstrap || s.Worker() {
		return false, err
	}
	if isMember, err := wasAccepted(e.Dir); isMember || err != nil {
		return false, err
	}
	ctx, cancel := context.WithTimeout(ctx, profileWaitAtStart)
	defer cancel()
	o := e.Options
	o.Profile = waitForClusterProfile(ctx, e.Dir, s)
	if o.Profile == "" {
		return true, nil
	}
	_, err = Join(e.Dir, e.Join, e.Token, o)
	return false, err
}

// checkAssumedProfile waits until the cluster names its profile, and returns an error if the node cannot join with its own.
// It returns nil if ctx ends first.
func (n *Node) checkAssumedProfile(ctx context.Context) error {
	actual := gossip.Profile(waitForClusterProfile(ctx, n.dir, n.settings))
	if actual == "" || profiles.Base(actual) == profiles.Base(n.settings.Profile) {
		return nil
	}
	return fmt.Errorf("cannot join: the cluster did not answer when node %s started, and its profile is %s, not %s; start the node again",
		n.settings.Name, actual, n.settings.Profile)
}

// waitForClusterProfile asks the first seed for its profile until it answers. It returns "" if ctx ends first.
func waitForClusterProfile(ctx context.Context, dir string, s Settings) string {
	for ; ctx.Err() == nil; wait.Sleep(ctx, profilePollInterval) {
		t, err := readToken(dir) // a running node may replace it
		if err != nil {
			continue
		}
		d := mux.Dialer{
			Self:             mux.Identity{ClusterID: t.ClusterID, NodeID: "knock-" + rand.Text(), Key: t.Key},
			HandshakeTimeout: profileWaitAtStart,
			TLS:              new(mux.TLS),
		}
		if profile := d.AskProfile(ctx, addPortOffset(s.Seeds[0], 1)); profile != "" {
			return profile
		}
	}
	return ""
}
