package fsm

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// limited is a harness at level 1 with the child shop/a on n1, after a change of its spec.
func limited(t *testing.T, change func(*tree.ChildSpec)) *harness {
	h, s := newHarness(t, "n1", "n2"), treeOf("shop", "a")
	s.RestartPolicy = tree.DefaultRestartPolicy()
	change(&s.Children[0])
	h.must(raiseTo(1))
	h.must(applyTree(s))
	h.placeAll("n1")
	return h
}

func (h *harness) outOfMemory(path string, whose tree.OOM) tree.Decision {
	h.Helper()
	c := event(h.ref(path), tree.EventExited)
	c.Events[0].Reason, c.Events[0].Signal, c.Events[0].OOM = tree.ExitKilled, "SIGKILL", whose
	return h.must(c)[0].InWords().Decisions[0]
}

func TestOnlyItsOwnLimitIsCharged(t *testing.T) {
	h := limited(t, func(c *tree.ChildSpec) { c.MaxRestarts = new(1) })
	blamed := func() (n int) {
		h.m.View(func(v View) { n = len(v.s.faults) })
		return n
	}
	if d := h.outOfMemory("shop/a", tree.OOMLimit); d.Cause.Kind != tree.CauseOOM || d.After.Used != 1 || blamed() != 0 {
		t.Fatalf("%+v; %d faults of nodes", d, blamed())
	}
	last := time.Duration(0)
	for range 3 {
		h = h.restored()
		d := h.outOfMemory("shop/a", tree.OOMMachine)
		if d.Verdict != tree.VerdictRestart || d.After.Used != 1 || d.Delay <= last || blamed() != 1 || !strings.Contains(d.Sentence, "does not count as a restart") {
			t.Fatalf("%+v; %d faults of nodes", d, blamed())
		}
		last = d.Delay
	}
	if why := h.orders("n1")[0].StartReason; why != "crash" {
		t.Errorf("a child that knows nothing of oom starts because of %s", why)
	}
	if d := h.outOfMemory("shop/a", tree.OOMLimit); d.Verdict != tree.VerdictEscalate {
		t.Errorf("%+v", d)
	}
}

func TestRulesForOutOfMemory(t *testing.T) {
	kill, oom := []tree.Exit{"SIGKILL"}, []tree.Exit{tree.ExitOOM}
	for _, whose := range []tree.OOM{tree.OOMLimit, tree.OOMMachine} {
		h := limited(t, func(c *tree.ChildSpec) { c.Exits = &tree.ExitRules{NeverRestartOn: kill, MoveOn: oom} })
		if d := h.outOfMemory("shop/a", whose); d.Verdict != tree.VerdictMove || !h.pending()[0].OutOfMemory {
			t.Errorf("%s, move_on: %+v", whose, d)
		}
		h = limited(t, func(c *tree.ChildSpec) { c.Exits = &tree.ExitRules{NeverRestartOn: kill} })
		if d := h.outOfMemory("shop/a", whose); d.Verdict != tree.VerdictFail {
			t.Errorf("%s, a rule for SIGKILL: %+v", whose, d)
		}
		h = limited(t, func(c *tree.ChildSpec) { c.MoveAfter = 2 })
		if a, b := h.outOfMemory("shop/a", whose), h.outOfMemory("shop/a", whose); a.Verdict != tree.VerdictRestart || b.Verdict != tree.VerdictMove {
			t.Errorf("%s, move_after: %s, then %s", whose, a.Verdict, b.Verdict)
		}
	}
}

func TestRequiredLimitsWaitUncharged(t *testing.T) {
	h := limited(t, func(c *tree.ChildSpec) { c.Program.Resources = &tree.Resources{Processes: 5, Required: true} })
	for _, node := range []string{"n1", "n2"} {
		if len(h.pending()) > 0 {
			h.placeAll(node)
		}
		c := unfit(h.ref("shop/a"), "no cgroups")
		c.Events[0].Unenforced = true
		if d := h.must(c)[0].Decisions[0]; d.After.Used != 0 || len(h.pending()) != 1 || h.node(node).Lacks[0].Of.Limits.Processes != 5 {
			t.Fatalf("%s: %+v", node, d)
		}
	}
}

func TestLimitsFilesAndSignalsNeedLevel1(t *testing.T) {
	for what, change := range map[string]func(*tree.ChildSpec){
		"limits":      func(c *tree.ChildSpec) { c.Program.Resources = &tree.Resources{CPU: 1} },
		"env_inherit": func(c *tree.ChildSpec) { c.Program.EnvInherit = []string{"A"} },
		"env_file":    func(c *tree.ChildSpec) { c.Program.MoreEnvFiles = []string{"b"} },
		"SIGRTMIN":    func(c *tree.ChildSpec) { c.Program.StopSignal = "SIGRTMIN" },
		"SIGRTMAX":    func(c *tree.ChildSpec) { c.Exits = &tree.ExitRules{FinishOn: []tree.Exit{"SIGRTMAX"}} },
		"oom":         func(c *tree.ChildSpec) { c.Exits = &tree.ExitRules{MoveOn: []tree.Exit{"3", tree.ExitOOM}} },
	} {
		s := treeOf("shop", "a")
		change(&s.Children[0])
		if c := applyTree(s); c.Needs().Level != 1 || !strings.HasPrefix(c.Needs().What, `"`+what) {
			t.Errorf("%s needs %+v", what, c.Needs())
		}
	}
}
