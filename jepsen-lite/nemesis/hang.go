package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/test/faults"
	"github.com/selfware/selfware/jepsen-lite/lab"
)

var hungChild = faultKind{
	name: faults.HangChild, line: "a child hangs: it sends no heartbeat, and ignores its stop signal (workload health)",
	needs: lab.CanPause, target: All, inject: hangChild,
}

// hangChild hangs one witness that has a liveness check. SIGSTOP would not do, since a node continues a child that it stops.
func hangChild(_ context.Context, s *injection) error {
	s.rng.Shuffle(len(s.nodes), func(i, j int) { s.nodes[i], s.nodes[j] = s.nodes[j], s.nodes[i] })
	for _, n := range s.nodes {
		children, _ := n.Children() // a node that is down has none
		children = slices.DeleteFunc(children, func(p lab.Proc) bool { return !sendsHeartbeats(p) })
		if len(children) == 0 {
			continue
		}
		p := children[s.rng.IntN(len(children))]
		s.nodes = []lab.Node{n}
		s.setDescription("a child of %s hangs", n.Name())
		s.updateTraits(func(t *Traits) { t.Quorum = false })
		s.onHeal(func(context.Context) error {
			_ = lab.Signal(p, faults.ContinueSignal) // an error says that it was killed meanwhile
			return nil
		})
		if err := lab.Signal(p, faults.HangSignal); err != nil {
			return err
		}
		s.addEvidence("children hung", 1)
		return nil
	}
	return errors.New("no child with a liveness check runs")
}

func sendsHeartbeats(p lab.Proc) bool {
	command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", p.PID)) // a process that has exited sends none
	return slices.Contains(strings.Split(string(command), "\x00"), faults.WatchdogFlag)
}
