package decide

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

const jobPath = "shop/job"

// jobCluster is a leader with one job, and nodes that obey at once.
type jobCluster struct {
	*testing.T
	m       *fsm.Machine
	leader  Scheduler
	seen    Seen // of both nodes
	index   uint64
	now     time.Duration
	wall    time.Time
	lastRun tree.Epoch
	started []time.Time // the due time of each process
}

func newJobCluster(t *testing.T, schedule string, missed tree.Missed, overlap tree.Overlap) *jobCluster {
	c := &jobCluster{T: t, m: fsm.NewAt(1), seen: Seen{Session: true}, wall: time.Date(2025, 10, 25, 12, 30, 0, 0, time.UTC)}
	spec := statetest.Shop("job")
	spec.Children[0].RestartType, spec.Children[0].Job = tree.Temporary, &tree.Job{Schedule: schedule, Overlap: overlap, Missed: missed, Keep: 1}
	c.commit(fsm.Command{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: "c"}}, c.boot("n1"), c.boot("n2"), fsm.Command{Type: fsm.TypeApplyTree, Tree: spec})
	c.commit(c.due()...)
	return c
}

// boot restarts a node, without processes.
func (c *jobCluster) boot(id string) fsm.Command {
	return fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{ID: id, Name: id, Boot: fmt.Sprint(c.index), BootSeq: c.index + 1}}}
}

func (c *jobCluster) ok(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *jobCluster) commit(cmds ...fsm.Command) {
	c.index++
	data, err := fsm.Entry{Time: c.now, Wall: c.wall.UnixMilli(), Commands: cmds}.Encode()
	c.ok(err)
	_, err = c.m.Apply(c.index, data)
	c.ok(err)
	c.m.View(func(v fsm.View) {
		if _, o, ok := v.Order(jobPath); ok && o.Epoch > c.lastRun {
			j, _ := v.Job(jobPath)
			runs := j.Runs(0)
			c.lastRun, c.started = o.Epoch, append(c.started, runs[len(runs)-1].Due.Time())
		}
	})
}

func (c *jobCluster) due() (cmds []fsm.Command) {
	c.m.View(func(v fsm.View) {
		cmds = append(c.leader.Due(v, c.now, c.wall), NewDecider(TimesOf(gossip.LAN)).Next(v, c.now, map[string]Seen{"n1": c.seen, "n2": c.seen})...)
	})
	return cmds
}

func (c *jobCluster) exit() {
	c.commit(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{Path: jobPath, Epoch: c.lastRun, Type: tree.EventExited, Reason: tree.ExitNormal}}})
}

// settle does all that is due, with programs that take no time.
func (c *jobCluster) settle() {
	for range 100 {
		cmds := c.due()
		if len(cmds) == 0 {
			return
		}
		c.commit(cmds...)
		c.exit()
	}
	c.Fatalf("the leader keeps proposing %+v", c.due()[0].Tick)
}

// play lets time pass ("2h"), sets the clock ("+2h", "-2h") and gives commands ("stop").
func (c *jobCluster) play(story string) {
	for word := range strings.FieldsSeq(story) {
		switch d, err := time.ParseDuration(word); {
		case err != nil:
			c.commit(fsm.Command{Type: fsm.TypeVerb, By: "ann", Verb: &fsm.Verb{Verb: word, Path: jobPath}})
		case word[0] == '+' || word[0] == '-':
			c.wall = c.wall.Add(d)
		default:
			for range d / time.Minute {
				c.now, c.wall = c.now+time.Minute, c.wall.Add(time.Minute)
				c.settle()
			}
		}
		c.settle()
	}
}

func TestJobsAndClocks(t *testing.T) {
	const once, skip = tree.MissedRunOnce, tree.MissedSkip
	for _, c := range []struct {
		name, schedule string
		missed         tree.Missed
		story, want    string // from 12:30 on the 25th; day and time of each run
	}{
		{"forward", "@hourly", once, "+5h 1h", "25 17:00, 25 18:00"},
		{"forward, skip", "@hourly", skip, "+5h 1h", "25 18:00"},
		{"an election misses nothing", "@hourly", skip, "+30m9s +1h2s", "25 13:00"},
		{"back", "@hourly", once, "2h -2h 3h", "25 13:00, 25 14:00, 25 15:00"},
		{"a year ahead and right again", "@hourly", once, "1h +8784h -8784h 1h", "25 13:00, 26 13:00, 25 14:00"},
		{"ahead, and that time comes", "@hourly", once, "+2h -2h 3h", "25 14:00, 25 13:00, 25 15:00"},
		{"years behind and right again", "@hourly", once, "1h -400000h +400000h 1h", "25 13:00, 25 14:00"},
		{"an interval keeps its beat", "every 20m", once, "+65m 15m", "25 13:30, 25 13:50"},
		{"an interval goes on", "every 20m", once, "20m -5h 20m", "25 12:50, 25 08:10"},
		{"a pause misses", "@hourly", once, "pause 3h resume", "25 15:00"},
		{"a stop does not", "@hourly", once, "stop 3h start 1h", "25 16:00"},
		{"back while stopped", "@hourly", once, "1h stop -1h start 2h", "25 13:00, 25 14:00"},
		{"end of summer time", "CRON_TZ=Europe/Berlin 30 2 * * *", skip, "48h", "26 00:30, 27 01:30"},
		{"manual", "manual", once, "1h -5h +9h", ""},
	} {
		w := newJobCluster(t, c.schedule, c.missed, tree.OverlapSkip)
		w.play(c.story)
		var got []string
		for _, due := range w.started {
			got = append(got, due.Format("02 15:04"))
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: runs at %q, want %s", c.name, got, c.want)
		}
	}
}

// TestUnknownZone: replicas take a zone that they do not know. A leader that does not know it says so, once.
func TestUnknownZone(t *testing.T) {
	c := newJobCluster(t, "CRON_TZ=Moon/Tycho @hourly", tree.MissedRunOnce, tree.OverlapSkip)
	c.play("2h")
	c.m.View(func(v fsm.View) {
		if j, _ := v.Job(jobPath); !strings.Contains(j.Timer().Problem, "Moon/Tycho") || len(c.started) > 0 {
			t.Errorf("%+v; runs at %v", j.Timer(), c.started)
		}
	})
}

// TestRunWaitsForASession: after a restart of the cluster, the run for missed times is not sent to a node
// whose former start is still in the state.
func TestRunWaitsForASession(t *testing.T) {
	c := newJobCluster(t, "@hourly", tree.MissedRunOnce, tree.OverlapSkip)
	for _, c.seen = range []Seen{{}, {Session: true, Bye: true}, {Session: true, Stopping: true}, {Session: true, Silent: 2 * time.Second}} {
		if c.play("+2h"); len(c.started) > 0 {
			t.Fatalf("a run has gone to a node like this: %+v", c.seen)
		}
	}
	c.commit(c.boot("n1"), c.boot("n2"))
	c.seen = Seen{Session: true}
	if c.settle(); len(c.started) != 1 {
		t.Errorf("runs at %v", c.started)
	}
}

func (c *jobCluster) snapshot() []byte {
	data, err := c.m.Snapshot()
	c.ok(err)
	return data
}

// TestNoDueTimeRunsTwice: leaders with wrong clocks follow each other, their proposals get lost, come late or
// twice, nodes are lost, replicas start from snapshots, and an operator restores old ones.
func TestNoDueTimeRunsTwice(t *testing.T) {
	for seed := range uint64(18) {
		overlap := []tree.Overlap{tree.OverlapSkip, tree.OverlapQueue, tree.OverlapReplace}[seed%3]
		c := newJobCluster(t, "* * * * *", tree.MissedRunOnce, overlap)
		c.suffer(rand.New(rand.NewPCG(seed, 0)))
		c.commit(c.boot("n1"), c.boot("n2"))
		c.play("15m")
		before := len(c.started)
		if c.play("5m"); len(c.started) != before+5 || before < 25 {
			t.Errorf("seed %d: %d runs, and then %d in five quiet minutes", seed, before, len(c.started)-before)
		}
		for i, due := range c.started {
			if slices.Contains(c.started[:i], due) {
				t.Fatalf("seed %d: %v has started two runs", seed, due)
			}
		}
	}
}

func (c *jobCluster) suffer(r *rand.Rand) {
	began, saved := c.wall, c.snapshot()
	var late []fsm.Command
	var skew time.Duration
	for range 600 {
		c.now += time.Duration(r.IntN(20)) * time.Second
		c.wall = began.Add(c.now + skew)
		switch node, fault := fmt.Sprint("n", 1+r.IntN(2)), r.IntN(40); {
		case fault < 3:
			late, c.leader, skew = c.due(), Scheduler{}, time.Duration(r.IntN(600)-300)*time.Second
		case fault < 6:
			c.commit(late...)
		case fault == 6:
			lost := fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: node}}
			c.m.View(func(v fsm.View) { n, _ := v.Node(node); lost.Node.Boot = n.Boot })
			c.commit(lost)
		case fault < 10:
			c.commit(c.boot(node))
		case fault == 10:
			saved, c.m = c.snapshot(), fsm.New()
			c.ok(c.m.Restore(saved))
		case fault == 11:
			older, err := c.m.Successor(fsm.Resealed{}, "", saved, c.now, 0)
			c.ok(err)
			c.ok(c.m.Restore(older))
		case fault < 18:
			c.exit()
		default:
			c.commit(c.due()...)
		}
	}
}
