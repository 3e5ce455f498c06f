package decide

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/wire/repostate"
	"github.com/selfware/selfware/tree"
)

func fileWithRepository(keys string) string {
	return strings.Replace(fmt.Sprintf(backupFile, "every 1h"), "}}", ", env: {RESTIC_PASSWORD: x}, "+keys+"}}", 1)
}

func newRepositoryCluster(t *testing.T) *backupCluster {
	c := newBackupCluster(t, fileWithRepository("to: /r"), "n1", "n2", "n3")
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 4}})
	return c
}

// copyAfter lets time pass, and completes the copy of the run that is then due.
func (c *backupCluster) copyAfter(d time.Duration) {
	c.T.Helper()
	c.Clock += d
	c.schedule()
	c.complete("n2")
}

// store reports that the oldest run has stored its copy in the repository "one", and returns the task that the run had.
// The log of these tests has no wall time, so the caller says how old the last check is.
func (c *backupCluster) store(age time.Duration, damage string) (task repostate.Task) {
	job := c.job(backupPath)
	run := new(*job.Runs()[0])
	job.Repository.Check.At, run.Result.Started = 1, 1+tree.WallTime(age.Milliseconds())
	c.M.View(func(v fsm.View) {
		task = volumestatus.RepositoryTask(v.BackupJobs(), job, run, v.BackupSets()[0].Settings)
	})
	found := repostate.State{Address: task.Address, ID: "one", Check: repostate.Check{Part: task.CheckPart, Fault: damage, IsDamaged: damage != ""}}
	c.do(backupCommand(fsm.BackupChange{Op: fsm.BackupStored, Path: backupPath, Step: run.Step, Repository: found}))
	return task
}

func TestCopiesDoNotWaitForTheRepository(t *testing.T) {
	c := newRepositoryCluster(t)
	for range 4 {
		c.copyAfter(time.Hour)
	}
	job := c.job(backupPath)
	if job.Earlier.Result.Number != 1 || len(job.Earlier.Copies) != 2 || job.Run.Result.Number != 4 || job.Cancelled != 2 {
		t.Fatalf("the job is %+v", job)
	}
	c.checkSnapshot()
	c.store(0, "")
	c.drain(fsm.NodeRef{ID: "n2", On: true})
	c.schedule()
	c.complete("n3")
	c.do(lostCommand("n2"))
	c.schedule()
	if last := c.job(backupPath).Results[0]; last.Number != 4 || last.Status != tree.RunFailed {
		t.Errorf("after the loss of its node, the earlier run is %+v", last)
	}
	stop := backupCommand(fsm.BackupChange{Op: fsm.BackupStop, Path: backupPath})
	c.do(stop)
	c.expectRefusal(stop, "no run of")
	c.expectCopies("shop/pg@n3 shop/wal@n3")
}

func TestRepositoryIsRememberedAndCheckedWeekly(t *testing.T) {
	const week = 7 * 24 * time.Hour
	c := newRepositoryCluster(t)
	for i, step := range []struct {
		after        time.Duration
		keys, damage string
		want         repostate.Task
	}{
		{after: time.Hour, want: repostate.Task{CheckPart: 1}},
		{after: time.Hour, want: repostate.Task{ID: "one"}},
		{after: week, damage: "a pack is missing", want: repostate.Task{ID: "one", CheckPart: 2}},
		{after: time.Hour, want: repostate.Task{ID: "one", IsDamaged: true}},
		{after: week, want: repostate.Task{ID: "one", CheckPart: 2, IsDamaged: true}},
		{after: week, keys: "to: /r, check: false", want: repostate.Task{ID: "one"}},
		{after: time.Hour, keys: "to: /other", want: repostate.Task{CheckPart: 1}},
	} {
		if step.keys != "" {
			c.applyFile(fileWithRepository(step.keys))
		}
		c.copyAfter(step.after)
		got := c.store(step.after, step.damage)
		got.Address = ""
		if got != step.want {
			t.Errorf("run %d has the task %+v, want %+v", i+1, got, step.want)
		}
	}
}
