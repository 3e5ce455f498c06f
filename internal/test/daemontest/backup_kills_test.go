package daemontest

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
	"github.com/selfware/selfware/internal/test/seed"
)

const (
	trialPath   = "trial/db"
	trialJob    = "trial/db/backup"
	trialVolume = "trial/data"

	backupsPerEngine = 15
	// backupsPerRestore says how often a backup is also restored with the command.
	backupsPerRestore = 7
)

const trialTree = `edition: 2
name: trial
children:
  - id: db
    run: [sh, -c, %q]
    before_start: [[sh, -ec, %q]]
    dir: /
    user: %s
    volumes: [data]
    ports: {sql: %d}
    stop_signal: %s
    grace: 1m
    backup: {schedule: manual%s}
`

// trial is a site with one database, whose clients write all the time.
type trial struct {
	*site
	engine  engine
	writers *writers
	rng     *rand.Rand
	// checked has the names of the copies that have passed checkFolder.
	checked map[string]bool
	// succeeded has the instants of the backups whose runs have succeeded.
	succeeded []time.Time
	// lost has the times in which confirmed writes were given up by a restore.
	lost []period
	// runTime is how long the last run without a kill took.
	runTime time.Duration
}

// TestBackups backs up databases while clients write, and kills a node or a part of it during most runs. Each backup that is
// listed must pass the database's own check, and have every write that was confirmed before its instant (P28).
func TestBackups(t *testing.T) {
	for _, e := range engines {
		t.Run(e.name, func(t *testing.T) { newTrial(t, e).run() })
	}
	testRepositoryFaults(t)
}

func newTrial(t *testing.T, e engine) *trial {
	tr := &trial{site: newSite(t), engine: e, rng: seed.Rand(t), checked: make(map[string]bool)}
	repository := ""
	if e.usesRepository {
		repository = ", to: " + trialRepository + ", env: {RESTIC_PASSWORD: {secret: trial/backup}}"
		tr.expect("printf "+repositoryPassword+" | sw secret set trial/backup", "") // a new cluster must first make its keys
	}
	signal := map[syscall.Signal]string{syscall.SIGINT: "INT", syscall.SIGTERM: "TERM"}[e.stopSignal]
	text := fmt.Appendf(nil, trialTree, "exec "+e.serve, e.create, e.user, e.port, signal, repository)
	if err := os.WriteFile("/srv/tree.yaml", text, 0o644); err != nil {
		t.Fatal(err)
	}
	tr.sh("cp -r " + testdata + "/sqlite /srv; echo trial >> /srv/trees; sw apply --wait --timeout 2m /srv/tree.yaml")
	live := tr.liveDatabase()
	tr.expect(live.query("select 1"), "1")
	for _, sql := range append([]string{e.schema}, e.shrink...) {
		tr.sh(live.query(sql))
	}
	tr.writers = tr.startWriters(e.client)
	t.Cleanup(tr.writers.stop)
	return tr
}

func (tr *trial) run() {
	outcomes, restores, withKill := make(map[string]int), 0, false
	for kills := 0; len(tr.checked) < backupsPerEngine; {
		tr.waitUntilQuiet()
		fault, began := "no kill", time.Now()
		var number int
		if withKill {
			number, fault = tr.killDuringRun(kills)
			kills++
		} else {
			number = tr.startRun()
		}
		run := tr.waitForRun(number)
		tr.T.Logf("run %d, %s: %s after %v %s", number, fault, run.Status, run.Ended.Sub(run.Started), run.Reason)
		if !withKill {
			tr.runTime = run.Ended.Sub(run.Started)
		}
		// After a run that has failed, this checks that the previous backup is still whole.
		backup, succeeded := tr.checkListedCopy(), run.Status == "succeeded"
		switch {
		case !succeeded && !withKill:
			tr.T.Fatalf("run %d has failed without a kill: %s", number, run.Reason)
		case succeeded && backup.At.Before(began.Truncate(time.Millisecond)):
			tr.T.Fatalf("run %d began at %v and has succeeded, but the backup is from %v", number, began, backup.At)
		case succeeded:
			tr.succeeded = append(tr.succeeded, backup.At)
		}
		outcomes[string(run.Status)]++
		if len(tr.checked) >= (restores+1)*backupsPerRestore {
			tr.restore(restores%2 == 0)
			restores++
		}
		withKill = succeeded
	}
	snapshots := tr.checkSnapshots()
	tr.writers.stop()
	tr.requireIntact("the running database", tr.liveDatabase(), time.Now())
	tr.T.Logf("runs: %v; checked %d copies, %d snapshots and %d restores; %d writes were confirmed",
		outcomes, len(tr.checked), snapshots, restores, len(tr.writers.acknowledged))
}

// ask calls the API of a running node until that succeeds. Unlike a command, it is quick enough to follow a run.
func (s *site) ask(what string, call func(*client.Client) error) {
	s.T.Helper()
	cl, err := client.New(client.Config{Socket: node.Socket(s.RunningNodes()[0].Dir)})
	if err != nil {
		s.T.Fatal(err)
	}
	defer cl.Close()
	poll.NoError(s.T, what, func() error { return call(cl) })
}

// startRun returns the number of a new run. It waits if the cluster has started a run by itself.
func (tr *trial) startRun() int {
	var run apitype.JobRun
	tr.ask("a new run", func(cl *client.Client) (err error) {
		run, err = cl.RunJob(tr.T.Context(), trialJob)
		return err
	})
	return run.Number
}

func (tr *trial) waitForRun(number int) (run apitype.JobRun) {
	tr.ask("the end of a run", func(cl *client.Client) (err error) {
		if run, err = cl.JobRun(tr.T.Context(), trialJob, number); err == nil && run.Ended.IsZero() {
			return fmt.Errorf("run %d is %s: %s", number, run.Status, run.Reason)
		}
		return err
	})
	return run
}

// waitForCopy returns the latest copy, once it can be restored, is not on the volume's home, and no run is under way.
func (tr *trial) waitForCopy() (backup apitype.Backup) {
	tr.T.Helper()
	home := tr.volume(tr.RunningNodes()[0], trialVolume).Node
	tr.ask("a copy on another node", func(cl *client.Client) error {
		list, err := cl.Backups(tr.T.Context(), trialVolume, true)
		if err != nil {
			return err
		}
		list.Backups = list.Backups[max(0, len(list.Backups)-1):] // the older ones are kept after restores
		if len(list.Backups) != 1 || list.Backups[0].Fault != "" || list.Backups[0].Node == home || list.Jobs[0].Runs[0].Ended.IsZero() {
			return fmt.Errorf("the volume is on %s, and has %+v", home, list)
		}
		backup = list.Backups[0]
		return nil
	})
	return backup
}

// waitUntilQuiet waits until all nodes are back with their stores, and all clients can write.
func (tr *trial) waitUntilQuiet() {
	tr.T.Helper()
	for _, n := range tr.Nodes {
		tr.volume(n, trialVolume)
	}
	tr.until(func() string { return lab.MissingVoters(tr.status(), len(tr.Nodes)) })
	tr.until(tr.writers.progress())
}

// killDuringRun starts a run, kills a victim during it, and starts a killed node again. The victims take turns. It returns
// the number of the run and a description of the kill.
func (tr *trial) killDuringRun(turn int) (number int, fault string) {
	home, databasePID := tr.find(trialPath)
	roles := map[string]*lab.Node{"home": home, "other node": tr.Node(tr.waitForCopy().Node), "leader": tr.Node(tr.status().Cluster.Leader)}
	role := slices.Sorted(maps.Keys(roles))[turn%len(roles)]
	victim, process := roles[role], []string{"node", "node", "agent", "store"}[tr.rng.IntN(4)]
	// A freeze is so short that few random moments fall into it, so some kills come when it begins, if that is earlier.
	aimsAtFreeze, progress, staysDown := tr.rng.IntN(3) == 0, tr.rng.Float64(), tr.rng.IntN(3) == 0
	if aimsAtFreeze {
		progress = 2
	}
	pids := map[string][]int{"node": {victim.PID()}, "agent": {tr.AgentPID(victim)}, "store": victim.StorePIDs()}[process]
	if len(pids) == 0 { // a node needs no store while it has no data
		process, pids = "agent", []int{tr.AgentPID(victim)}
	}
	isFrozen := tr.watchFreeze(databasePID)

	number = tr.startRun()
	began := time.Now()
	due, frozen := began.Add(time.Duration(progress*float64(tr.runTime))), false
	for tick := time.Tick(time.Millisecond); time.Now().Before(due) && (!aimsAtFreeze || !frozen); {
		<-tick
		frozen = isFrozen()
	}
	fault = fmt.Sprintf("killed the %s of %s (%s) after %v, frozen: %t", process, victim.Name, role, time.Since(began).Round(time.Millisecond), frozen)
	if process != "node" {
		if err := syscall.Kill(pids[0], syscall.SIGKILL); err != nil {
			tr.T.Fatalf("cannot kill the %s of %s: %v", process, victim.Name, err)
		}
		return number, fault
	}
	tr.Kill(victim)
	if staysDown {
		tr.expect("sw nodes | grep -c alive", "2")
	}
	tr.Start(victim)
	return number, fault
}

// watchFreeze returns a function that reports whether the cgroup of a process is frozen.
func (tr *trial) watchFreeze(pid int) func() bool {
	events := tr.sh(fmt.Sprintf("echo $(findmnt -fnt cgroup2 -o TARGET)$(sed -n 's/^0:://p' /proc/%d/cgroup)/cgroup.events", pid))
	return func() bool {
		text, _ := os.ReadFile(events) // the cgroup is gone if the process has exited
		return strings.Contains(string(text), "frozen 1")
	}
}

// restore restores the latest backup with the command while the clients write, and checks the database that runs then.
func (tr *trial) restore(losesHome bool) {
	tr.waitUntilQuiet()
	backup := tr.waitForCopy()
	home, _ := tr.find(trialPath)
	if losesHome {
		tr.Kill(home)
		tr.expect("sw status", "volumes restore "+trialVolume)
	}
	out := tr.sh("sw volumes restore " + trialVolume + " --yes")
	tr.T.Logf("restore of %s, home lost: %t\n%s", backup.Name, losesHome, out)
	tr.lost = append(tr.lost, period{backup.At, time.Now()})
	tr.requireIntact("the restored "+backup.Name, tr.liveDatabase(), backup.At)
	if losesHome {
		tr.Start(home)
	}
	tr.waitUntilQuiet()
	if now, _ := tr.find(trialPath); now.Name != backup.Node {
		tr.T.Fatalf("%s was on %s, but the database runs on %s", backup.Name, backup.Node, now.Name)
	}
	tr.checkListedCopy() // the cluster replaces the copy that it has used up
}
