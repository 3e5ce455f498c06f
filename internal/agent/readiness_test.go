package agent_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/supervisor/health"
	"github.com/selfware/selfware/tree"
)

// checkedTable is a process table with one adopted child, whose readiness the test changes.
type checkedTable struct {
	agent.Processes
	life   link.Life
	events chan agent.Event
}

func (c *checkedTable) Live() []link.Life          { return []link.Life{c.life} }
func (c *checkedTable) Events() <-chan agent.Event { return c.events }

func (c *checkedTable) setReadiness(reason string) {
	c.events <- agent.Event{Key: agent.Key(c.life.Ref), Kind: runner.ReadinessChanged, PID: c.life.PID, Err: reason}
	synctest.Wait()
}

func TestReportsChangesOfReadiness(t *testing.T) {
	bubble(t, func(t *testing.T, n *node) {
		table := &checkedTable{n.procs, link.Life{Ref: ref("t/a", 1), PID: 7, Up: true, NotReady: "503"}, make(chan agent.Event)}
		n.run(func(c *agent.Config) { c.Runner = table })
		p := n.connect(1, 1, run("t/a", 1))
		expect := func(reasons ...string) {
			t.Helper()
			for _, want := range reasons {
				e := p.event()
				is(t, e, started, "t/a", 1)
				if e.NotReady != want || e.PID != 7 || e.NewPID {
					t.Fatalf("got %+v, want not ready: %q", e, want)
				}
			}
			p.quiet(time.Second)
			p.send(link.Down{Term: 1, Index: 1, Ack: p.seq})
		}
		expect("503", "503") // when it is adopted, and in the new session

		table.setReadiness("another reason")
		expect()
		table.setReadiness("")
		expect("")
		table.setReadiness(strings.Repeat("x", 1000))
		expect(strings.Repeat("x", 200) + "...")

		p.Close()
		synctest.Wait()
		for range 10 {
			table.setReadiness("503")
			table.setReadiness("")
		}
		p = n.connect(1, 1, run("t/a", 1))
		expect("")
	})
}

func TestReportsAChildThatIsStoppedAsUnhealthy(t *testing.T) {
	for kind, life := range map[tree.EventType]link.Life{tree.EventStarted: {Up: true, NotReady: "503"}, tree.EventSpawned: {}} {
		bubble(t, func(t *testing.T, n *node) {
			life.Ref, life.PID = ref("t/a", 1), 7
			table := &checkedTable{n.procs, life, make(chan agent.Event)}
			n.run(func(c *agent.Config) { c.Runner = table })
			p := n.connect(1, 1, run("t/a", 1))
			p.event() // when it is adopted
			if life.Up {
				p.event() // in the new session
			}
			table.events <- agent.Event{Key: agent.Key(life.Ref), Kind: runner.ReadinessChanged, Err: "hung", Unwell: health.Unhealthy("503", health.Critical)}
			if e := p.event(); e.Type != kind || e.NotReady != "hung" || e.Reason != tree.ExitTimeout {
				t.Errorf("got %+v", e)
			}
		})
	}
}
