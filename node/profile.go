package node

import (
	"context"
	"fmt"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/decide/profiles"
	assembly "github.com/selfware/selfware/internal/node"
)

// An embedded node that joins without Options.Profile gets the profile of its cluster, as with the command join. But it must
// also start while the other node is down. It then assumes the default, and keeps asking. If the assumption was wrong, the
// leader would refuse the node for good, so the node stops, and its next start has the right profile.

const (
	profileWaitAtStart  = 2 * time.Second
	profilePollInterval = 100 * time.Millisecond
)

// prepareDataDir prepares the data dir. If the node's profile is only assumed, it returns a check that must run beside the node.
func (e *Embed) prepareDataDir(ctx context.Context) (checkProfile func(context.Context) error, err error) {
	o := assembly.Options(e.Options)
	if e.Join == "" {
		_, err = assembly.Init(e.Dir, o)
		return nil, err
	}
	s, err := assembly.Join(e.Dir, e.Join, e.Token, o)
	if err != nil || e.Profile != "" || s.Bootstrap || s.Worker() {
		return nil, err
	}
	if isMember, err := assembly.WasAccepted(e.Dir); isMember || err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, profileWaitAtStart)
	defer cancel()
	o.Profile = waitForClusterProfile(ctx, e.Dir, s)
	if o.Profile == "" {
		return func(ctx context.Context) error { return checkAssumedProfile(ctx, e.Dir, s) }, nil
	}
	_, err = assembly.Join(e.Dir, e.Join, e.Token, o)
	return nil, err
}

// checkAssumedProfile waits until the cluster names its profile, and returns an error if the node cannot join with its own.
// It returns nil if ctx ends first.
func checkAssumedProfile(ctx context.Context, dir string, s assembly.Settings) error {
	actual := gossip.Profile(waitForClusterProfile(ctx, dir, s))
	if actual == "" || profiles.Base(actual) == profiles.Base(s.Profile) {
		return nil
	}
	return fmt.Errorf("cannot join: the cluster did not answer when node %s started, and its profile is %s, not %s; start the node again",
		s.Name, actual, s.Profile)
}

// waitForClusterProfile asks the first seed for its profile until it answers. It returns "" if ctx ends first.
func waitForClusterProfile(ctx context.Context, dir string, s assembly.Settings) string {
	for ; ctx.Err() == nil; wait.Sleep(ctx, profilePollInterval) {
		if profile := assembly.AskSeedForProfile(ctx, dir, s, profileWaitAtStart); profile != "" {
			return profile
		}
	}
	return ""
}
