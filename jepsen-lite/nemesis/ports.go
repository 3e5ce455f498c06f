package nemesis

import (
	"context"
	"slices"
	"time"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

var ports = []kind{
	{name: "kill-relay", line: "SIGKILL to the relay of a node (workload ports)", needs: lab.CanKill, target: One, uses: theLives, strike: killRelay},
	{name: "move-child", line: "an operator moves the child behind the port, again and again (workload ports)", target: Server, strike: moveChild},
}

// NeedsPorts tells whether a nemesis can strike only where a child has a port.
func NeedsPorts(name string) bool {
	return slices.ContainsFunc(ports, func(k kind) bool { return k.name == name })
}

func killRelay(_ context.Context, s *strike) error {
	s.says("relay of %s killed", list(s.nodes))
	s.traits(func(t *Traits) { t.Quorum = false })
	for _, n := range s.nodes {
		relay, err := lab.Relay(n)
		if err == nil {
			err = s.kill(relay)
		}
		if err != nil {
			return err
		}
		s.saw("relays killed", 1)
	}
	return nil
}

// moveStep is the pause between two moves.
const moveStep = 400 * time.Millisecond

func moveChild(ctx context.Context, s *strike) error {
	path, n, err := lab.Server(ctx, s.lab)
	if err != nil {
		return err
	}
	c, err := client.New(client.Config{API: lab.URL(n), HTTP: n.HTTP(), Timeout: gone})
	if err != nil {
		return err
	}
	s.says("%s moved, again and again", path)
	s.traits(func(t *Traits) { t.Planned, t.Quorum = true, false })
	s.loop.start(func(quit <-chan struct{}) (bool, error) {
		if _, err := c.Verb(ctx, "move", path, ""); err == nil {
			s.saw("moves", 1)
		}
		return !rest(quit, moveStep), nil
	})
	return nil
}
