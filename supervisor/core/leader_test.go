package core

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/tree"
)

// answerLeader prints the answer to a question that the leader asks a tree.
func (s *script) answerLeader(question string, a arguments) string {
	var out strings.Builder
	switch question {
	case "evictable":
		reqs, busy := s.tree.Evictable(a.first())
		fmt.Fprintf(&out, "%s is busy: %v\n%s", a.first(), busy, describeRequests("evictable", reqs))
	case "departing":
		var hosts []string
		for _, arg := range a {
			hosts = append(hosts, arg.Key)
		}
		out.WriteString(describeRequests("departing", s.tree.Departing(hosts...)))
	case "retrying":
		for _, r := range s.tree.Retrying() {
			fmt.Fprintf(&out, "%s is retried at %v, or when one of %v is up after %v\n", r.Path, r.At, r.Uses, r.UpAfter)
		}
	case "deadlines":
		for c := range s.tree.Inspect() {
			if at, ok := s.tree.ReadyDeadline(c); ok {
				fmt.Fprintf(&out, "%s must be ready at %v\n", c.Path(), at)
			}
		}
	case "next":
		if at, ok := s.tree.NextAt(); ok {
			fmt.Fprintf(&out, "the next advance is due at %v\n", at)
		}
	}
	return cmp.Or(out.String(), question+": none\n")
}

func describeRequests(label string, reqs []tree.Request) string {
	var out strings.Builder
	for _, r := range reqs {
		fmt.Fprintf(&out, "%s %s (avoid %v, only %q)\n", label, r.Path, r.Avoid, r.Only)
	}
	return out.String()
}

// inspect returns the child at a path.
func (p player) inspect(path string) Inspected {
	p.t.Helper()
	c, found := p.tree.Find(path)
	if !found {
		p.t.Fatalf("the tree has no %s", path)
	}
	return c
}

// child returns the status of the child at a path.
func (p player) child(path string) tree.Status {
	p.t.Helper()
	status, _ := p.tree.Child(p.inspect(path).Path())
	return status
}

// pair prints the two results of a function.
func pair[A, B any](a A, b B) string { return fmt.Sprintf("%v %v", a, b) }

func TestReadinessOfWorkers(t *testing.T) {
	p := newPlayerAt(t, 2, "shop\n  web replicas=3", "start", "place shop/web/1 n1", "place shop/web/2 n1", "place shop/web/3 n1")
	p.expect("0s false", pair(p.tree.ServingSince("shop/web")))
	p.play("at 1s", "unready shop/web/1", "at 2s", "up shop/web/2", "at 3s", "up shop/web/3")
	p.expect("status 503 1s", pair(p.inspect("shop/web/1").NotReady()))
	p.expect(" 0s", pair(p.inspect("shop/web/2").NotReady()))
	p.play("at 4s", "ready shop/web/1")
	p.expect("4s true", pair(p.tree.ServingSince("shop/web/1")))
	p.expect("2s true", pair(p.tree.ServingSince("shop")))
	p.expect("0s false", pair(p.tree.ServingSince("shop/x")))
}

func TestNoDeadlineWithoutAChange(t *testing.T) {
	p := newPlayerAt(t, 2, "shop\n  a\n  b", "boot", "unready shop/b")
	p.expect("0s false", pair(p.tree.ReadyDeadline(p.inspect("shop/a"))))
	p.expect("0s false", pair(p.tree.ReadyDeadline(p.inspect("shop/b"))))
}

func TestStatusNamesPlannedCause(t *testing.T) {
	p := newPlayerAt(t, 2, "shop\n  web replicas=2\n  mail", "boot nodes=(n1,n2)", "restart shop/web rolling", "drain n2")
	p.expect("[operator drain ]", []tree.CauseKind{p.child("shop/web/1").Planned, p.child("shop/web/2").Planned, p.child("shop/mail").Planned})
	p.play("scale shop/web 1")
	p.expect("", p.child("shop/web/2").Planned) // it is leaving
}

// TestExtraInstanceIsNotPlaced checks that other instances need not keep away from an extra instance, unless their
// spread is strict.
func TestExtraInstanceIsNotPlaced(t *testing.T) {
	for settings, want := range map[string]string{"": "1", "spread=strict": "2"} {
		p := newPlayerAt(t, 2, "shop edition=2\n  web replicas=1 port=80 "+settings, "boot")
		p.edit("shop edition=2 update=1:10s\n  web replicas=1 port=80 run=v2 " + settings)
		p.play("place shop/web/2 n2")
		p.expect("[shop/web/2]", pathsWhere(p.tree, p.tree.IsExtra))
		placed := 0
		p.tree.EachPlaced(func(_, _ string) { placed++ })
		p.expect(want, placed)
	}
}

func TestStartingWorkerCanBeUnfit(t *testing.T) {
	p := newPlayer(t, "shop\n  db needs=ssd", "start", "place shop/db n1")
	p.expect("1", len(p.tree.Unfit(map[string]tree.Member{"n1": {}})))
}

// halveDelays makes the tree halve each delay before a restart. Its restored twin does not, so step the tree directly
// afterwards.
func (p player) halveDelays() {
	p.tree.SetPace(func(_ string, _ tree.Epoch, delay time.Duration) (time.Duration, string) { return delay / 2, "" })
}

// crashDirectly reports a crash to the tree, but not to its twin.
func (p player) crashDirectly(path string) []tree.Decision {
	p.t.Helper()
	ds, err := p.tree.Step(p.crash(path, nil), tree.Stamp{Index: p.index + 1, Time: p.now})
	if err != nil {
		p.t.Fatal(err)
	}
	return ds
}

func TestPaceAppliesOnTrial(t *testing.T) {
	p := newPlayerAt(t, 2, "shop max=0\n  a", "boot", "restart shop/a rolling", "stopped shop/a")
	p.halveDelays()
	p.expect("2.5s", p.crashDirectly("shop/a")[0].Delay)
}

func TestRetryIsListedAlthoughPaceShortensIt(t *testing.T) {
	p := newPlayerAt(t, 2, "shop max=0\n  a on_exhausted=30s retry_max=5m", "boot")
	p.halveDelays()
	p.expect("15s", p.crashDirectly("shop/a")[0].Delay)
	p.expect("1", len(p.tree.Retrying()))
}
