package decide

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

const (
	backupPath = "shop/db/backup"
	backupFile = "edition: 2\nname: shop\nchildren:\n  - {id: db, run: x, volumes: [pg, wal], nodes: [n1, n2], backup: {schedule: %q}}\n"
)

// backupCluster is a cluster whose leader also schedules backups.
type backupCluster struct {
	*testCluster
	scheduler Scheduler
}

func newBackupCluster(t *testing.T, file string, nodes ...string) *backupCluster {
	c := &backupCluster{testCluster: newTestCluster(t, nodes...)}
	c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 3}})
	c.applyFile(file)
	c.finishTransfers()
	c.schedule()
	return c
}

func (c *backupCluster) dueCommands() (cmds []fsm.Command) {
	c.M.View(func(v fsm.View) { cmds = c.scheduler.Due(v, c.Clock, time.Unix(1_800_000_000, 0).Add(c.Clock)) })
	return cmds
}

// schedule lets a second pass, and then applies what the leader and the nodes propose until they propose nothing.
func (c *backupCluster) schedule() {
	c.T.Helper()
	c.Clock += time.Second
	for range 50 {
		c.settle()
		cmds := c.dueCommands()
		if len(cmds) == 0 {
			return
		}
		c.Apply(cmds...)
	}
	c.T.Fatalf("the leader does not stop proposing: %+v", c.dueCommands()[0].Backup)
}

func (c *backupCluster) job(path string) (job fsm.BackupJob) {
	c.M.View(func(v fsm.View) { job = v.BackupJob(path) })
	return job
}

func (c *backupCluster) request(path string) {
	c.T.Helper()
	c.Apply(backupCommand(fsm.BackupChange{Op: fsm.BackupRequest, Path: path}))
	c.schedule()
}

func (c *backupCluster) expectRun(path string, phase fsm.BackupPhase, to string) fsm.BackupRun {
	c.T.Helper()
	run := c.job(path).Run
	if run == nil || run.Phase != phase || phase != fsm.BackupWaiting && run.To != to {
		c.T.Fatalf("the run is %+v after %+v, want it %s to %s", run, c.job(path).Results, phase, to)
	}
	return *run
}

// complete reports that the current run has its copy on a node.
func (c *backupCluster) complete(to string) {
	c.T.Helper()
	c.Apply(copiedCommand(backupPath, c.expectRun(backupPath, fsm.BackupCopying, to)))
	c.schedule()
}

func copiedCommand(path string, run fsm.BackupRun) fsm.Command {
	return backupCommand(fsm.BackupChange{Op: fsm.BackupCopied, Path: path, Step: run.Step, Copy: new(fsm.BackupCopy)})
}

func (c *backupCluster) copies() (all []fsm.BackupCopy) {
	c.M.View(func(v fsm.View) { all = v.BackupCopies() })
	return all
}

func (c *backupCluster) expectCopies(want string) {
	c.T.Helper()
	var got []string
	for _, copy := range c.copies() {
		got = append(got, copy.Volume+"@"+copy.Node)
	}
	if strings.Join(got, " ") != want {
		c.T.Fatalf("the copies are %q, want %q", got, want)
	}
}

func restoreCommand(all []fsm.BackupCopy, number uint64) fsm.Command {
	r := &fsm.Restore{Copy: number, At: 1}
	for _, copy := range all {
		if copy.Number == number {
			r.Volumes = append(r.Volumes, copy.Volume)
		}
	}
	return backupCommand(fsm.BackupChange{Op: fsm.BackupRestore, Restore: r})
}

// newBackedUpCluster returns three nodes, with shop/db on n1 and its backup on n2.
func newBackedUpCluster(t *testing.T) *backupCluster {
	c := newBackupCluster(t, fmt.Sprintf(backupFile, "manual"), "n1", "n2", "n3")
	c.request(backupPath)
	c.complete("n2")
	c.expectCopies("shop/pg@n2 shop/wal@n2")
	return c
}

func leaveCommand(node string, lose ...string) fsm.Command {
	return fsm.Command{Type: fsm.TypeNodeLeft, Node: &fsm.NodeRef{ID: node}, Lose: lose}
}

func TestBackupsFollowTheirSchedule(t *testing.T) {
	c := newBackupCluster(t, fmt.Sprintf(backupFile, "every 1h"), "n1", "n2", "n3")
	if c.job(backupPath).Run != nil {
		t.Fatal("a backup has begun before it was due")
	}
	c.Clock += 5 * time.Hour // one run makes up for all
	c.schedule()
	c.expectRun(backupPath, fsm.BackupCopying, "n2")
	c.expectRefusal(backupCommand(fsm.BackupChange{Op: fsm.BackupRequest, Path: backupPath}), "run 1")
	c.Clock += time.Hour
	c.schedule()
	c.complete("n2")
	if job := c.job(backupPath); job.Run != nil || job.Succeeded != 1 || job.Skipped != 1 {
		t.Errorf("the job is %+v", job)
	}
	before := c.order("shop/db").Epoch
	c.applyFile(strings.Replace(fmt.Sprintf(backupFile, ""), `, backup: {schedule: ""}`, "", 1))
	c.schedule()
	c.expectCopies("shop/pg@n2 shop/wal@n2")
	if c.order("shop/db").Epoch != before || c.job(backupPath).Succeeded != 0 {
		t.Error("removing the key has restarted the child, or has left its job")
	}
}

func TestBackupGivesWayToAMove(t *testing.T) {
	c := newBackedUpCluster(t)
	c.request(backupPath)
	interrupted := c.expectRun(backupPath, fsm.BackupCopying, "n2")
	c.do(verbCommand("move", "shop/db", "n2"))
	c.schedule()
	c.expectRun(backupPath, fsm.BackupWaiting, "")
	if err := c.Try(copiedCommand(backupPath, interrupted)); !errors.Is(err, tree.ErrStale) {
		t.Errorf("the report of the interrupted attempt gives %v", err)
	}
	c.finishTransfers()
	c.schedule()
	c.complete("n1")
}

func TestBackupLeavesADrainedOrLostNode(t *testing.T) {
	c := newBackedUpCluster(t)
	c.drain(fsm.NodeRef{ID: "n2", On: true})
	c.schedule()
	c.expectRun(backupPath, fsm.BackupCopying, "n3")
	c.expectCopies("shop/pg@n2 shop/wal@n2") // until the new copy is complete
	c.drain(fsm.NodeRef{ID: "n2"})
	c.do(lostCommand("n3"))
	c.schedule()
	c.complete("n2")
	c.do(leaveCommand("n2"))
	c.expectCopies("")
	c.request(backupPath)
	if last := c.job(backupPath).Results[0]; last.Status != tree.RunFailed || !strings.Contains(last.Reason, "no other node can take the copy") {
		t.Errorf("without another node, the run is %+v", last)
	}
}

func TestBackupStaysOnASingleNode(t *testing.T) {
	c := newBackupCluster(t, fmt.Sprintf(backupFile, "manual"), "n1")
	c.request(backupPath)
	c.complete("n1")
	c.Node("n2", nil)
	c.schedule()
	c.complete("n2")
}

func TestLastCopyOutlastsItsVolumeAndKeepsItsNode(t *testing.T) {
	c := newBackedUpCluster(t)
	lost := c.copies()
	c.do(lostCommand("n1"))
	c.expectRefusal(leaveCommand("n2"), "--lose "+lost[0].Name()+" --lose "+lost[1].Name())
	c.do(leaveCommand("n1", "shop/pg", "shop/wal"))
	c.finishTransfers()
	c.request(backupPath)
	c.complete("n3")
	c.expectCopies("shop/pg@n2 shop/pg@n3 shop/wal@n2 shop/wal@n3")
	c.do(backupCommand(fsm.BackupChange{Op: fsm.BackupRemove, Path: lost[1].Name()}))
	c.expectCopies("shop/pg@n2 shop/pg@n3 shop/wal@n3")
}

func TestRestoreAfterALostHome(t *testing.T) {
	c := newBackedUpCluster(t)
	c.do(lostCommand("n1"))
	c.Clock += time.Hour
	c.schedule()
	c.expectVolumes("shop/pg@n1 shop/wal@n1") // never by itself
	c.do(restoreCommand(c.copies(), c.copies()[0].Number))
	c.finishTransfers()
	c.schedule()
	c.expectVolumes("shop/pg@n2 shop/wal@n2")
	c.expectOn("n2", "shop/db")
	c.expectCopies("")
	c.complete("n3") // the backup has become the volume, so it is made again at once
}

func TestCopyIsReplacedAfterARestoreFromTheRepository(t *testing.T) {
	c := newBackupCluster(t, strings.Replace(fmt.Sprintf(backupFile, "manual"), "}}", ", to: /r, env: {RESTIC_PASSWORD: x}}}", 1), "n1", "n2")
	c.request(backupPath)
	c.complete("n2")
	c.do(backupCommand(fsm.BackupChange{Op: fsm.BackupStored, Path: backupPath, Step: c.job(backupPath).Run.Step}))
	var settings *tree.Backup
	c.M.View(func(v fsm.View) { settings = v.BackupSets()[0].Settings })
	restore := &fsm.Restore{Volumes: []string{"shop/pg", "shop/wal"}, Snapshots: []string{"1", "2"}, Settings: settings, At: 1}
	c.do(backupCommand(fsm.BackupChange{Op: fsm.BackupRestore, Restore: restore, Node: "n1"}))
	c.finishTransfers()
	c.schedule()
	if !c.copies()[0].HasReplacedData(c.volume("shop/pg")) {
		t.Error("the copy counts as current")
	}
	c.complete("n2")
	if c.copies()[0].HasReplacedData(c.volume("shop/pg")) {
		t.Error("the new copy counts as outdated")
	}
}

func TestFailedRestoreChangesNothing(t *testing.T) {
	c := newBackedUpCluster(t)
	before, restore := c.volume("shop/pg"), restoreCommand(c.copies(), c.copies()[0].Number)
	c.do(restore)
	c.expectOn("n1", "shop/db")
	c.expectRefusal(backupCommand(fsm.BackupChange{Op: fsm.BackupRemove, Path: c.copies()[0].Name()}), "is being restored")
	c.reportCopied()
	c.expectOn("n1", "")
	c.do(lostCommand("n2"))
	c.schedule()
	c.expectOn("n1", "shop/db")
	c.expectCopies("shop/pg@n2 shop/wal@n2")
	c.expectRefusal(restore, "n2, which is not running")
	if after := c.volume("shop/pg"); after != before {
		t.Errorf("the volume %+v has become %+v", before, after)
	}
}

func TestRestoreLeavesAStoppedChildStopped(t *testing.T) {
	c := newBackedUpCluster(t)
	c.do(verbCommand("pause", "shop/db", ""))
	c.expectRefusal(restoreCommand(c.copies(), c.copies()[0].Number), "is paused")
	c.do(verbCommand("resume", "shop/db", ""))
	c.do(verbCommand("stop", "shop/db", ""))
	c.do(restoreCommand(c.copies(), c.copies()[0].Number))
	c.finishTransfers()
	c.schedule()
	c.expectVolumes("shop/pg@n2 shop/wal@n2")
	c.expectOn("n2", "")
}

func TestDumpIsNotCopiedWhileItsJobRuns(t *testing.T) {
	const path = "shop/dump/backup"
	c := newBackupCluster(t, "name: shop\nchildren: [{id: dump, run: x, schedule: manual, nodes: [n1], volumes: out, backup: {schedule: manual}}]", "n1", "n2")
	runJob := func() {
		c.do(fsm.Command{Type: fsm.TypeRunJob, Run: &tree.RunJob{Path: "shop/dump"}})
		var cmds []fsm.Command // a run is placed only on a node with a session
		c.M.View(func(v fsm.View) { cmds = c.decider.Next(v, c.Clock, map[string]Seen{"n1": {Session: true}}) })
		c.Apply(cmds...)
		c.finishTransfers()
		c.schedule()
	}
	endJob := func() {
		c.do(fsm.Command{Type: fsm.TypeEvents, Events: []tree.ChildEvent{{Path: "shop/dump", Epoch: c.order("shop/dump").Epoch, Type: tree.EventExited, Reason: tree.ExitNormal}}})
		c.schedule()
	}
	runJob()
	c.request(path)
	c.expectRun(path, fsm.BackupWaiting, "")
	endJob()
	c.expectRun(path, fsm.BackupCopying, "n2")
	runJob()
	c.expectRun(path, fsm.BackupWaiting, "")
}

// backupRevisions are like volumeRevisions.
var backupRevisions = []string{
	"{id: db, run: x, volumes: [a, b], backup: {schedule: every 30s}}, {id: api, run: x}",
	"{id: db, run: y, volumes: [a], replicas: 2, backup: {schedule: every 30s}}",
	"{id: db2, run: x, volumes: [a], exclusive: true, backup: {schedule: every 1m, to: /r, env: {RESTIC_PASSWORD: x}}}, {id: api, run: x, volumes: [b]}",
	"{id: db, run: x, volumes: {a: {shared: true}}, replicas: 2}, {id: api, run: x, volumes: {a: {shared: true}}, backup: {schedule: every 30s}}",
	"{id: db, run: x, volumes: [a]}",
}

// TestBackupsUnderRandomSteps adds backups and restores to the steps of TestVolumesUnderRandomSteps.
func TestBackupsUnderRandomSteps(t *testing.T) {
	rng, restored := seed.Rand(t), 0
	for range 60 {
		c := &backupCluster{testCluster: newTestCluster(t, volumeNodes...)}
		c.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: 3 + rng.IntN(fsm.MaxLevel-2)}})
		w := &volumeWorld{testCluster: c.testCluster, rng: rng, header: "edition: 2\nname: shop\n", revisions: backupRevisions}
		w.applyRevision(0)
		for range 400 {
			before := c.copies()
			if rng.IntN(3) > 0 {
				w.takeRandomStep()
			} else {
				c.takeRandomStep(rng)
			}
			c.M.View(w.checkOrders)
			c.M.View(func(v fsm.View) { checkBackups(t, v, before) })
		}
		c.checkSnapshot()
		for _, node := range volumeNodes {
			w.bringBack(node)
		}
		c.schedule()
		c.finishTransfers()
		c.schedule()
		c.M.View(func(v fsm.View) {
			restored += len(v.Restores())
			if i := slices.IndexFunc(v.Restores(), func(r fsm.Restore) bool { return !r.Ended || len(r.ToStart) > 0 }); i >= 0 {
				t.Fatalf("the restore %+v does not end", v.Restores()[i])
			}
		})
	}
	if restored < 20 {
		t.Errorf("only %d restores have begun", restored)
	}
}

func (c *backupCluster) takeRandomStep(rng *rand.Rand) {
	var jobs []fsm.BackupJob
	var level int
	c.M.View(func(v fsm.View) {
		level = v.Level()
		jobs = slices.DeleteFunc(slices.Clone(v.BackupJobs()), func(j fsm.BackupJob) bool { return len(j.Runs()) == 0 })
	})
	switch n, copies := rng.IntN(20), c.copies(); {
	case n < 12:
		for i, cmd := range c.dueCommands() {
			if err := c.Try(cmd); err != nil && (i == 0 || !errors.Is(err, tree.ErrStale)) {
				c.T.Fatalf("the leader proposes %+v, which is refused: %v", cmd.Backup, err)
			}
		}
	case n < 19 && len(jobs) > 0:
		job := pick(rng, jobs...)
		cmd := copiedCommand(job.Path, *pick(rng, job.Runs()...))
		cmd.Backup.Op = pick(rng, fsm.BackupCopied, fsm.BackupCopied, fsm.BackupCopied, fsm.BackupStored, fsm.BackupRetry, fsm.BackupFail)
		_ = c.Try(cmd)
	case n == 19 && len(copies) > 0 && level >= keptBackupLevel:
		_ = c.Try(c.keepingRestoreCommand(pick(rng, copies...)))
	case n == 19 && len(copies) > 0:
		_ = c.Try(restoreCommand(copies, pick(rng, copies...).Number))
	}
}

// checkBackups checks that a copy goes only for a newer copy or for a restore that uses it up, and that no run copies a
// volume that a transfer or another run has.
func checkBackups(t *testing.T, v fsm.View, before []fsm.BackupCopy) {
	for _, old := range before {
		now, exists := v.BackupOf(fsm.Volume{Name: old.Volume, ID: old.VolumeID})
		isRestored := slices.ContainsFunc(v.Restores(), func(r fsm.Restore) bool { return r.Copy == old.Number && r.Ended && r.Failure == "" })
		isListed := slices.ContainsFunc(v.BackupCopies(), func(c fsm.BackupCopy) bool { return c.Name() == old.Name() })
		if v.Level() >= keptBackupLevel && isRestored && !isListed && v.Clock() < 24*time.Hour {
			t.Fatalf("P28: the restored copy %+v is gone", old)
		}
		if exists && now.Number < old.Number || !exists && !isRestored {
			t.Fatalf("the copy %+v has become %+v", old, now)
		}
	}
	isCopied := make(map[string]bool)
	for _, job := range v.BackupJobs() {
		if job.Run == nil || job.Run.Phase != fsm.BackupCopying {
			continue
		}
		for _, name := range job.Run.Volumes {
			volume, _ := v.Volume(name)
			if _, isBusy := v.TransferOf(name); isBusy || isCopied[name] || volume.Home != job.Run.From || volume.Generation > job.Run.Number {
				t.Fatalf("the run %+v copies %+v", job.Run, volume)
			}
			isCopied[name] = true
		}
	}
}

// checkSnapshot checks that a restored machine has the same backups, and derives the same sets.
func (c *backupCluster) checkSnapshot() {
	data, err := c.M.Snapshot()
	restored := fsm.New()
	if err := errors.Join(err, restored.Restore(data)); err != nil {
		c.T.Fatal(err)
	}
	again, err := restored.Snapshot()
	c.M.View(func(v fsm.View) {
		restored.View(func(r fsm.View) {
			isSame := func(a, b fsm.BackupSet) bool { return reflect.DeepEqual(a, b) }
			if err != nil || !slices.Equal(data, again) || !slices.EqualFunc(v.BackupSets(), r.BackupSets(), isSame) {
				c.T.Fatalf("the sets are %+v, and after a restore %+v (%v)", v.BackupSets(), r.BackupSets(), err)
			}
		})
	})
}

func TestSecretOfABackupMustExistAndStays(t *testing.T) {
	c := newBackupCluster(t, fmt.Sprintf(backupFile, "manual"), "n1")
	file, err := spec.Parse("tree.yaml", []byte("name: shop\nchildren: [{id: db, run: x, volumes: pg, backup: {schedule: manual, to: /r, env: {RESTIC_PASSWORD: {secret: shop/key}}}}]"))
	if err != nil {
		t.Fatal(err)
	}
	apply := fsm.Command{Type: fsm.TypeApplyTree, Tree: &file}
	c.expectRefusal(apply, "shop/key")
	c.do(fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: "shop/key", Data: []byte("x")}})
	c.do(apply)
	c.expectRefusal(fsm.Command{Type: fsm.TypeSecret, Secret: &fsm.SecretChange{Name: "shop/key"}}, "shop/db")
}
