package decide

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

const (
	jobWithVolume = "schedule: '@hourly', volumes: [pg]"
	jobOnAnyNode  = "schedule: '@hourly', exclusive: false"
)

var (
	runJobCommand    = fsm.Command{Type: fsm.TypeRunJob, Run: &tree.RunJob{Path: "shop/w"}}
	pauseNodeCommand = fsm.Command{Type: fsm.TypePauseNode, Pause: &fsm.PauseNode{Node: "n1", For: time.Hour}}
)

func fileWithKeys(keys string) string {
	return "name: shop\nchildren: [{id: w, run: first, " + keys + "}]"
}

// loseRun returns a cluster that has lost n1 while shop/w ran there, and that run. Then n2 has joined.
func loseRun(t *testing.T, level int, keys string, before fsm.Command) (*testCluster, tree.Order) {
	c := newTestCluster(t, "n1")
	c.do(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: level}})
	c.applyFile(fileWithKeys(keys))
	c.do(before)
	c.placeJobs()
	run := c.order("shop/w")
	second := returnCommand(1)
	second.Up.Node.ID, second.Up.Node.Name = "n2", "n2"
	c.do(second)
	c.do(lostCommand("n1"))
	return c, run
}

// placeJobs lets the leader place the runs of jobs, which it gives only to nodes with sessions.
func (c *testCluster) placeJobs() {
	for range 2 { // a volume is created first
		if cmds := c.askWithSessions(); len(cmds) > 0 {
			c.Apply(cmds...)
		}
		c.finishTransfers()
	}
	c.settle()
}

// makeJobDue skips or starts a run of shop/w, as its schedule would.
func (c *testCluster) makeJobDue() {
	for _, due := range []tree.WallTime{0, 5000} { // the first tick sets the timer
		tick := tree.JobTick{Path: "shop/w", Now: 5000, Due: due, Next: due + 5000}
		c.M.View(func(v fsm.View) {
			job, _ := v.Job("shop/w")
			tick.Version = job.Timer().Version
		})
		c.do(fsm.Command{Type: fsm.TypeJobTick, Tick: &tick})
	}
}

// expectRuns checks the states of the runs of shop/w, the newest first.
func (c *testCluster) expectRuns(want string) {
	c.T.Helper()
	var got []string
	c.M.View(func(v fsm.View) {
		job, _ := v.Job("shop/w")
		for _, run := range job.Runs(10) {
			got = append(got, string(run.Status))
		}
	})
	if strings.Join(got, " ") != want {
		c.T.Errorf("the runs are %q, want %q", got, want)
	}
}

func TestRunThatNothingReplacesContinues(t *testing.T) {
	for name, scene := range map[string]struct {
		keys   string
		before fsm.Command
	}{
		"job with a volume":  {jobWithVolume + ", restart_type: transient", runJobCommand},
		"job on any node":    {jobOnAnyNode, runJobCommand},
		"paused worker":      {"", verbCommand("pause", "shop/w", "")},
		"worker, node pause": {"", pauseNodeCommand},
	} {
		for _, boot := range []uint64{1, 2} {
			t.Run(fmt.Sprintf("%s, agent %d", name, boot), func(t *testing.T) {
				c, run := loseRun(t, fsm.MaxLevel, scene.keys, scene.before)
				c.applyFile(strings.Replace(fileWithKeys(scene.keys), "first", "second", 1))
				c.wait(2 * time.Second)
				data, err := c.M.Snapshot()
				if err != nil || c.Restore(data) != nil {
					t.Fatal("cannot load a snapshot", err)
				}
				c.expectKept("shop/w")
				c.do(returnCommand(boot, run.Ref))
				c.expectKept("")
				if o := c.order("shop/w"); o.Ref != run.Ref || o.Action != tree.Run || fmt.Sprint(o.Program.Argv) != fmt.Sprint(run.Program.Argv) {
					t.Errorf("%v has the order %+v", run.Ref, o)
				}
			})
		}
		t.Run(name+", level 7", func(t *testing.T) {
			c, _ := loseRun(t, 7, scene.keys, scene.before)
			c.expectKept("")
		})
	}
}

func TestKeptPausedWorkerFailsOver(t *testing.T) {
	for name, commands := range map[string][2]fsm.Command{
		"resume":      {verbCommand("pause", "shop", ""), verbCommand("resume", "shop", "")},
		"resume-node": {pauseNodeCommand, {Type: fsm.TypePauseNode, Pause: &fsm.PauseNode{Node: "n1"}}},
		"move":        {pauseNodeCommand, verbCommand("move", "shop/w", "")},
	} {
		t.Run(name, func(t *testing.T) {
			c, _ := loseRun(t, fsm.MaxLevel, "", commands[0])
			c.expectKept("shop/w")
			c.do(commands[1])
			c.expectKept("")
			c.expectOn("n2", "shop/w")
		})
	}
}

func TestKeptRunOfJobEnds(t *testing.T) {
	timeOut := func(c *testCluster) {
		c.Clock += time.Hour
		c.do(fsm.Command{Type: fsm.TypeJobTick, Tick: &tree.JobTick{Path: "shop/w"}})
	}
	rebootAfterDueTime := func(c *testCluster) {
		c.makeJobDue()
		c.expectKept("shop/w")
		c.Clock += time.Hour
		c.do(returnCommand(2))
	}
	for name, scene := range map[string]struct {
		keys string
		end  func(*testCluster)
		runs string
	}{
		"next due time":       {jobOnAnyNode, (*testCluster).makeJobDue, "queued failed"},
		"next request":        {jobOnAnyNode, doAll(runJobCommand), "queued failed"},
		"timeout":             {jobWithVolume + ", timeout: 1m", timeOut, string(tree.RunTimedOut)},
		"stop":                {jobWithVolume, doAll(verbCommand("stop", "shop/w", "")), "cancelled"},
		"overlap: replace":    {jobWithVolume + ", overlap: replace", doAll(runJobCommand), "queued cancelled"},
		"leave":               {jobOnAnyNode, doAll(leaveCommand("n1")), "failed"},
		"reboot":              {jobWithVolume, doAll(returnCommand(2)), "failed"},
		"reboot after a skip": {jobWithVolume, rebootAfterDueTime, "queued failed"},
	} {
		t.Run(name, func(t *testing.T) {
			c, _ := loseRun(t, fsm.MaxLevel, scene.keys, runJobCommand)
			c.expectKept("shop/w")
			scene.end(c)
			c.expectKept("")
			c.placeJobs()
			c.expectRuns(scene.runs)
		})
	}
}

func TestKeptRunOfJobHoldsUpNoEdit(t *testing.T) {
	c, _ := loseRun(t, fsm.MaxLevel, jobOnAnyNode, runJobCommand)
	c.applyFile(fileWithKeys(""))
	c.expectOn("n2", "shop/w")

	c, _ = loseRun(t, fsm.MaxLevel, jobWithVolume, runJobCommand)
	c.do(fsm.Command{Type: fsm.TypeDeleteTree, Name: "shop"})
	c.M.View(func(v fsm.View) {
		if v.Tree("shop") != nil {
			t.Error("the deletion waits for the lost node")
		}
	})
}

func TestJobThatMayBeRetriedFailsOverAtOnce(t *testing.T) {
	c, _ := loseRun(t, fsm.MaxLevel, jobOnAnyNode+", restart_type: transient", runJobCommand)
	c.expectKept("")
	c.placeJobs()
	c.expectOn("n2", "shop/w")
}
