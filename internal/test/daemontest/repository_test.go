package daemontest

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/test/restserver"
)

// serveRepository starts a server outside the site's machines, and returns its address as restic writes it.
func (s *site) serveRepository() string { return restserver.Start(s.T, visitor).Address }

const repositoryTree = `edition: 2
name: %s
children:
  - id: db
    run: sleep 7200
    volumes: [data]
    backup: {schedule: %s, to: %q, env: {RESTIC_PASSWORD: ` + repositoryPassword + `}}
`

// repositoryTrial is a site with the tree trial, whose volume has one file, and whose repository can fail.
type repositoryTrial struct {
	*site
	server *restserver.Server
	// snapshot names a backup in the repository, in which the file says "good".
	snapshot string
}

// repositoryFaults are the faults that TestBackups gives a repository. status must then say problem. also, if set, checks
// more during the fault.
var repositoryFaults = []struct {
	name    string
	fault   restserver.Fault
	problem string
	also    func(*repositoryTrial)
}{
	{"hangs", restserver.Hang, "without progress", (*repositoryTrial).useOtherRepository},
	{"slow", restserver.Slow, "the backup of trial/db is overdue", nil},
	{"full", restserver.Full, "Insufficient Storage", nil},
	{"missing", restserver.Missing, "--accept-new-repository", nil},
	{"damaged", restserver.Damaged, "the repository of trial/db is damaged", nil},
}

// testRepositoryFaults checks for each fault that status reports it, that the copies on the other node go on, and that the
// last good backup restores: the copy during the fault, and the snapshot after it.
func testRepositoryFaults(t *testing.T) {
	for _, f := range repositoryFaults {
		t.Run("repository-"+f.name, func(t *testing.T) {
			tr := newRepositoryTrial(t)
			tr.server.Set(f.fault)
			if f.fault == restserver.Damaged { // instead of waiting for a week
				tr.expect("! sw run-job --check "+trialJob, "damaged")
			}
			tr.sh("echo newer > " + tr.file())
			tr.applyTree("trial", "every 5s", tr.server)
			for range 3 {
				tr.waitForNewCopy()
			}
			if f.also != nil {
				f.also(tr)
			}
			tr.expect("sw status | tr -s ' \\n' ' '", f.problem)
			tr.applyTree("trial", "manual", tr.server)
			tr.waitUntilCopied()
			tr.requireRestore(trialVolume, "newer")

			tr.until(func() string {
				tr.waitUntilCopied() // the cluster would start another run for the copy that the restore needs
				if out, _ := tr.try("sw run-job --cancel " + trialJob); !strings.Contains(out, "no run of") {
					return "runs were under way: " + out
				}
				return ""
			})
			tr.server.Set(restserver.None)
			tr.requireRestore(tr.snapshot, "good")
			tr.expect("sw run-job "+trialJob, "complete")
			tr.expect("sw status --json | grep -c '\"backup_' || true", "0")
		})
	}
	t.Run("repository-replaced", func(t *testing.T) {
		tr := newRepositoryTrial(t)
		tr.server.Erase()
		tr.expect("! sw run-job "+trialJob, "its address has no repository")
		tr.sh("RESTIC_PASSWORD=" + repositoryPassword + " restic --no-cache init --repo " + tr.server.Address)
		tr.expect("! sw run-job "+trialJob, "a different repository")
		tr.sh("sw run-job --accept-new-repository " + trialJob + "; sw run-job " + trialJob)
	})
}

func newRepositoryTrial(t *testing.T) *repositoryTrial {
	tr := &repositoryTrial{site: newSite(t), server: restserver.Start(t, visitor)}
	tr.applyTree("trial", "manual", tr.server)
	tr.sh("echo trial >> /srv/trees; echo good > " + tr.file() + "; sw run-job " + trialJob)
	tr.sh("sw volumes backups > /srv/listed; grep -q 'check of its repository.*passed' /srv/listed")
	tr.snapshot = tr.sh(`awk '/@.* repository/ {print $1}' /srv/listed`)
	return tr
}

func (tr *repositoryTrial) applyTree(name, schedule string, server *restserver.Server) {
	if err := os.WriteFile("/srv/tree.yaml", fmt.Appendf(nil, repositoryTree, name, schedule, server.Address), 0o644); err != nil {
		tr.T.Fatal(err)
	}
	tr.sh("sw apply --yes --wait --timeout 2m /srv/tree.yaml") // ending a schedule needs --yes
}

func (tr *repositoryTrial) file() string { return tr.readyVolumePath() + "/rows" }

// useOtherRepository checks that another tree can store and list its backups.
func (tr *repositoryTrial) useOtherRepository() {
	tr.applyTree("zoo", "manual", restserver.Start(tr.T, visitor))
	tr.sh("sw run-job zoo/db/backup; sw volumes backups | grep 'zoo/data@.* repository'")
}

func (tr *repositoryTrial) waitForNewCopy() {
	before := tr.volume(tr.Nodes[0], trialVolume).Backup.At
	tr.until(func() string {
		if v := tr.volume(tr.Nodes[0], trialVolume); !v.Backup.At.After(before) || v.Backup.Node == v.Node {
			return "no new copy on another node"
		}
		return ""
	})
}

// requireRestore restores a backup, and checks what the file says then.
func (tr *repositoryTrial) requireRestore(backup, want string) {
	tr.T.Helper()
	tr.sh("echo bad > " + tr.file() + "; sw volumes restore --yes " + backup)
	tr.expect("cat "+tr.file(), want)
}

// waitUntilCopied waits until no run is about to replace the copy.
func (tr *repositoryTrial) waitUntilCopied() {
	tr.ask("the last copy", func(cl *client.Client) error {
		list, err := cl.Backups(tr.T.Context(), trialVolume, true)
		if err != nil {
			return err
		}
		if run := list.Jobs[0].Runs[0]; run.Ended.IsZero() && !strings.Contains(run.Reason, "has its copy") {
			return errors.New(run.Reason)
		}
		return nil
	})
}
