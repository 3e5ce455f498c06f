package daemontest

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

// This file checks the data of the backups of TestBackups.

const (
	trialRepository    = "/srv/repository"
	repositoryPassword = "only-for-tests"
	// scratchFolder gets the data of a backup, in its folder data, so that the check does not change the backup.
	scratchFolder = "/srv/check"
)

type period struct{ from, to time.Time }

// server is a running database. prefix begins each command for it.
type server struct {
	engine engine
	prefix string
}

func newServer(e engine, folder, network string) server {
	return server{e, fmt.Sprintf("export VOLUME_DATA=%s PORT=%d; %s", folder, e.port, network)}
}

func (s server) query(sql string) string { return s.prefix + s.engine.query + ` "` + sql + `"` }

// liveDatabase returns the server that the cluster runs.
func (tr *trial) liveDatabase() server {
	return newServer(tr.engine, tr.readyVolumePath(), "on "+tr.RunningNodes()[0].Name+" ")
}

// readyVolumePath returns the folder of trialVolume, once that is ready.
func (s *site) readyVolumePath() (folder string) {
	s.until(func() string {
		v := s.volume(s.RunningNodes()[0], trialVolume)
		if folder = v.Path; folder == "" || v.Status != "ready" {
			return fmt.Sprintf("%+v", v)
		}
		return ""
	})
	return folder
}

// checkListedCopy checks the copy that the cluster lists, and returns it.
func (tr *trial) checkListedCopy() apitype.Backup {
	tr.T.Helper()
	backup := tr.waitForCopy()
	_, number, _ := strings.Cut(backup.Name, "@")
	fetch := fmt.Sprintf("cp -a %s/%s/backups/*/%s@trial@data+*/data %s", tr.stores, backup.Node, number, scratchFolder)
	tr.checkFolder(backup, fetch)
	tr.checked[backup.Name] = true
	return backup
}

// checkSnapshots restores each listed snapshot with plain restic, and checks it. It returns their number.
func (tr *trial) checkSnapshots() int {
	if !tr.engine.usesRepository {
		return 0
	}
	var list apitype.Backups
	if err := json.Unmarshal([]byte(tr.sh("sw volumes backups --json 2>/dev/null")), &list); err != nil {
		tr.T.Fatal(err)
	}
	snapshots := slices.DeleteFunc(list.Backups, func(b apitype.Backup) bool { return b.Node != "" })
	for _, backup := range snapshots {
		_, id, _ := strings.Cut(backup.Name, "@")
		const restore = "RESTIC_PASSWORD=" + repositoryPassword + " restic --repo " + trialRepository + " --no-cache restore --target " + scratchFolder
		tr.checkFolder(backup, restore+" "+id)
	}
	for _, at := range tr.succeeded {
		if !slices.ContainsFunc(snapshots, func(b apitype.Backup) bool { return b.At.Equal(at) }) {
			tr.T.Errorf("the run with the backup of %v has succeeded, but no snapshot has that instant", at)
		}
	}
	return len(snapshots)
}

// checkFolder runs a script that puts the data of a backup into scratchFolder. It starts a server on that data, outside
// the cluster, and checks it.
func (tr *trial) checkFolder(backup apitype.Backup, fetch string) {
	tr.T.Helper()
	e, name := tr.engine, "the backup "+backup.Name
	tr.sh(fmt.Sprintf("rm -rf %s; mkdir %[1]s; %s", scratchFolder, fetch))
	s := newServer(e, scratchFolder+"/data", "")
	log, err := os.Create(scratchFolder + "/log")
	if err != nil {
		tr.T.Fatal(err)
	}
	defer log.Close()
	// The pid file of PostgreSQL names the server that still runs in the cluster.
	script := s.prefix + "rm -f $VOLUME_DATA/postmaster.pid; exec setpriv --reuid " + e.user + " " + e.serve
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir, cmd.Stdout, cmd.Stderr = "/", log, log
	if err := cmd.Start(); err != nil {
		tr.T.Fatal(err)
	}
	defer func() {
		cmd.Process.Signal(e.stopSignal)
		cmd.Wait()
		if tr.T.Failed() {
			tr.T.Logf("the server on %s has logged:\n%s", name, tr.sh("cat "+log.Name()))
		} else if e.checkStopped != "" {
			tr.sh(s.prefix + e.checkStopped)
		}
	}()
	tr.requireIntact(name, s, backup.At)
}

// requireIntact checks that a database passes its own check, has no torn transaction, and has every write that was
// confirmed before an instant.
func (tr *trial) requireIntact(name string, s server, instant time.Time) {
	tr.T.Helper()
	tr.expect(s.query("select 1"), "1")
	if out := tr.sh(s.prefix + s.engine.check); out != "" {
		tr.T.Fatalf("%s fails the database's check:\n%s", name, out)
	}
	if got := strings.Fields(tr.sh(s.query(countWrongBalances))); !slices.Equal(got, []string{strconv.Itoa(accountCount), "0"}) {
		tr.T.Fatalf("in %s, the number of accounts and of wrong balances is %s", name, got)
	}
	stored := make(map[string]bool)
	for n := range strings.FieldsSeq(tr.sh(s.query("select n from written"))) {
		stored[n] = true
	}
	w := tr.writers
	w.mu.Lock()
	defer w.mu.Unlock()
	for i, n := range w.acknowledged {
		at := w.acknowledgedAt[i]
		isGivenUp := slices.ContainsFunc(tr.lost, func(p period) bool { return !at.Before(p.from) && at.Before(p.to) })
		if at.Before(instant) && !isGivenUp && !stored[strconv.FormatInt(n, 10)] {
			tr.T.Fatalf("%s lacks write %d, which was confirmed %v before its instant", name, n, instant.Sub(at))
		}
	}
}
