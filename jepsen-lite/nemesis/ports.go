package nemesis

import (
	"context"
	"slices"
	"time"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

var portFaults = []faultKind{
	{name: "kill-relay", line: "SIGKILL to the relay of a node (workloads with a port)", needs: lab.CanKill, target: One, uses: usesProcessLifetime, inject: killRelay},
	{name: "move-child", line: "an operator moves the child behind the port, again and again (workloads with a port)", target: Server, inject: moveChild},
}

// NeedsPorts reports whether a nemesis needs a workload in which a child has a port.
func NeedsPorts(name string) bool {
	return slices.ContainsFunc(portFaults, func(k faultKind) bool { return k.name == name })
}

func killRelay(_ context.Context, s *injection) error {
	s.setDescription("relay of %s killed", formatNodeNames(s.nodes))
	s.updateTraits(func(t *Traits) { t.Quorum = false })
	for _, n := range s.nodes {
		relay, err := lab.Relay(n)
		if err == nil {
			err = s.killProcess(relay)
		}
		if err != nil {
			return err
		}
		s.addEvidence("relays killed", 1)
	}
	return nil
}

// moveStep is the pause between two moves.
const moveStep = 400 * time.Millisecond

func moveChild(ctx context.Context, s *injection) error {
	path, n, err := lab.Server(ctx, s.lab)
	if err != nil {
		return err
	}
	c, err := client.New(client.Config{API: lab.URL(n), HTTP: n.HTTP(), Timeout: exitTimeout})
	if err != nil {
		return err
	}
	s.setDescription("%s moved, again and again", path)
	s.updateTraits(func(t *Traits) { t.Planned, t.Quorum = true, false })
	s.loop.start(func(quit <-chan struct{}) (bool, error) {
		if _, err := c.Verb(ctx, "move", path, ""); err == nil {
			s.addEvidence("moves", 1)
		}
		return !sleepOrQuit(quit, moveStep), nil
	})
	return nil
}
