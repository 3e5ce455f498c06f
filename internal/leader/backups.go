package leader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file puts backups into the plans, and proposes the steps of a backup that depend on a report.

// backupState is the replicated state of backups. It is immutable.
type backupState struct {
	copies   []fsm.BackupCopy
	jobs     []fsm.BackupJob
	restores []fsm.Restore
	sets     []fsm.BackupSet
	secrets  []fsm.Sealed // nil unless there are sets or restores
	// restoredSnapshots is plan.Repository.Restored. isSame ignores it, because each run changes the jobs.
	restoredSnapshots []string
	// recentRestores are those whose previous snapshots must stay. isSame ignores them too.
	recentRestores []fsm.Restore
}

func readBackups(v fsm.View) backupState {
	b := backupState{copies: v.BackupCopies(), jobs: v.BackupJobs(), restores: v.Restores(), sets: v.BackupSets()}
	for _, r := range b.restores {
		if !r.Ended || r.KeptUntil > v.Clock() {
			b.restoredSnapshots = append(b.restoredSnapshots, r.Snapshots...)
		}
		if r.PreviousKeptUntil > v.Clock() {
			b.recentRestores = append(b.recentRestores, r)
		}
	}
	if len(b.sets)+len(b.restores) > 0 {
		b.secrets = v.Secrets()
	}
	return b
}

func (b *backupState) isSame(other *backupState) bool {
	sameRecords := isSameSlice(b.copies, other.copies) && isSameSlice(b.jobs, other.jobs) && isSameSlice(b.restores, other.restores)
	return sameRecords && isSameSlice(b.sets, other.sets) && isSameSlice(b.secrets, other.secrets)
}

// activeRun is a run that has nodes, with the settings of its set.
type activeRun struct {
	*fsm.BackupRun
	job      fsm.BackupJob
	settings *tree.Backup
}

func (b *backupState) activeRuns() (runs []activeRun) {
	for _, job := range b.jobs {
		for _, run := range job.Runs() {
			i := slices.IndexFunc(b.sets, func(set fsm.BackupSet) bool { return set.Path == job.Path })
			if i >= 0 && run.Phase != fsm.BackupWaiting {
				runs = append(runs, activeRun{run, job, b.sets[i].Settings})
			}
		}
	}
	return runs
}

// hasTurnToStore reports whether a run may use its repository. Runs take turns, so that they do not meet each other's locks,
// and so that no two of them create the repository at once.
func hasTurnToStore(run activeRun, all []activeRun) bool {
	isEarlier := func(other activeRun) bool {
		return other.Phase == fsm.BackupStoring && other.settings.To == run.settings.To && other.Step < run.Step
	}
	return run.Phase == fsm.BackupStoring && run.settings.To != "" && !slices.ContainsFunc(all, isEarlier)
}

// addToPlan adds the backups and the restores that concern a node to its plan, which has its volumes and transfers.
func (b *backupState) addToPlan(p *plan.Volumes, node string, roster *fsm.Roster, unseal Unsealer) {
	for _, c := range b.copies {
		if c.Node == node {
			p.Backups = append(p.Backups, plan.Volume{Name: c.Volume, ID: c.VolumeID, Generation: c.Number, Created: c.At})
		}
	}
	b.addRestoresToPlan(p, node, unseal)
	runs := b.activeRuns()
	for _, run := range runs {
		if run.From == node && run.Phase == fsm.BackupCopying {
			p.Outgoing = append(p.Outgoing, run.transferWith(roster.Node(run.To), p.All))
		}
		if run.To != node {
			continue
		}
		incoming := run.transferWith(roster.Node(run.From), p.All)
		if incoming.Recorded { // the volumes may have been removed since
			incoming.Volumes = nil
			for _, c := range b.copiesOf(run) {
				incoming.Volumes = append(incoming.Volumes, plan.Volume{Name: c.Volume, ID: c.VolumeID, Generation: c.Number})
			}
		}
		if hasTurnToStore(run, runs) {
			incoming.Repository = b.repositoryFor(run, unseal)
		}
		p.Incoming = append(p.Incoming, incoming)
	}
}

// copiesOf returns the copies that a run stores.
func (b *backupState) copiesOf(run activeRun) []fsm.BackupCopy {
	if len(run.Copies) > 0 {
		return run.Copies
	}
	return slices.DeleteFunc(slices.Clone(b.copies), func(c fsm.BackupCopy) bool { return c.Number != run.Number })
}

// repositoryFor returns the repository in which a run stores its copies.
func (b *backupState) repositoryFor(run activeRun, unseal Unsealer) *plan.Repository {
	r := openRepository(run.settings, b.secrets, unseal)
	r.Restored = b.restoredSnapshots
	for _, restore := range b.recentRestores {
		if slices.ContainsFunc(restore.Volumes, func(name string) bool { return slices.Contains(run.Volumes, name) }) {
			r.RestoreTimes = append(r.RestoreTimes, restore.CommittedAt)
		}
	}
	if copies := b.copiesOf(run); len(copies) > 0 {
		r.At = copies[0].At
	}
	r.Task = volumestatus.RepositoryTask(b.jobs, run.job, run.BackupRun, run.settings)
	return &r
}

// transferWith describes a run to one of its nodes. other is its other node, and may be nil.
func (run activeRun) transferWith(other *fsm.Node, all []plan.Volume) plan.Transfer {
	t := transferFor(fsm.Transfer{Generation: run.Number, Volumes: run.Volumes}, all, other)
	t.Kind, t.MaxPause, t.Recorded = plan.Backup, run.settings.MaxPause, run.Phase == fsm.BackupStoring
	t.Began = run.Result.Started
	return t
}

// openRepository returns the repository of some settings, with the values of its secrets.
func openRepository(b *tree.Backup, secrets []fsm.Sealed, unseal Unsealer) plan.Repository {
	r := plan.Repository{Address: b.To, Keep: b.Keep}
	for _, name := range slices.Sorted(maps.Keys(b.Env)) {
		r.Env = append(r.Env, name+"="+b.Env[name])
	}
	for _, name := range slices.Sorted(maps.Keys(b.SecretEnv)) {
		i := slices.IndexFunc(secrets, func(s fsm.Sealed) bool { return s.Name == b.SecretEnv[name] })
		if i < 0 {
			return plan.Repository{Fault: "the secret " + b.SecretEnv[name] + " is not set"}
		}
		open, err := unseal(secrets[i : i+1])
		if err != nil {
			return plan.Repository{Fault: "cannot read the secret " + err.Error()}
		}
		r.SecretEnv = append(r.SecretEnv, append([]byte(name+"="), open[0].Value...))
	}
	return r
}

// advanceBackups submits the steps of backups that are due. The caller holds term.refreshing and steps.mu.
func (t *term) advanceBackups(s *situation) {
	for _, run := range s.volumes.backups.activeRuns() {
		step := nextBackupStep(s, run)
		if step.Op != "" && !t.steps.submitting[run.Step] {
			t.steps.submitting[run.Step] = true
			t.wg.Go(func() { t.submitStep(run.Step, fsm.Command{Type: fsm.TypeBackup, Backup: &step}) })
		}
	}
}

// nextBackupStep returns the step of a run that the reports call for. Its Op is "" if there is none.
func nextBackupStep(s *situation, run activeRun) fsm.BackupChange {
	step, report := fsm.BackupChange{Path: run.job.Path, Step: run.Step}, s.store(run.To).transferOf(run.Number)
	nodes := []string{run.To}
	switch isCopying := run.Phase == fsm.BackupCopying; {
	case report.NoSpace && isCopying: // another node may have room
		step.Op, step.Why = fsm.BackupRetry, s.nodeName(run.To)+": "+report.Failed
	case report.Failed != "" && isCopying:
		step.Op, step.Why = fsm.BackupFail, s.nodeName(run.To)+": "+report.Failed
	case report.Failed != "":
		step.Op, step.Why = fsm.BackupFail, s.nodeName(run.To)+" has the copy, but cannot store it in the repository: "+report.Failed
		if report.IsOtherRepository {
			accept := cmdline.FormatWithFlags("run-job", []string{run.job.Path}, "--accept-new-repository")
			step.Why += "; check its mount or its server, or go on without those backups: " + accept
		}
	case report.Ready && isCopying:
		step.Op, step.Copy = fsm.BackupCopied, &fsm.BackupCopy{At: report.Instant.At, Bytes: report.Instant.Bytes, Paused: report.Instant.Paused}
	case report.Stored:
		step.Op, step.Repository = fsm.BackupStored, report.Repository
	case isCopying:
		nodes = append(nodes, run.From)
	}
	if why := whyStoresFail(s, nodes, copyingPatience); step.Op == "" && why != "" {
		step.Op, step.Why = fsm.BackupRetry, why
	}
	return step
}

// maxRepositoryReaders is how many nodes are asked to list a repository if they lack restic or do not answer.
const maxRepositoryReaders = 5

// ListSnapshots returns the backups that the repository of some settings has for the tree of a volume, as
// restic.Client.List does. A node that has restic lists them: this node, or else another.
func (c *Coordinator) ListSnapshots(ctx context.Context, volume string, settings *tree.Backup) (backups [][]restic.Snapshot, err error) {
	if _, err := c.leadingTerm(); err != nil {
		return nil, err
	}
	repository, nodes := c.findRepositoryReaders(settings)
	var erasures []fsm.Erasure
	c.cfg.Cluster.Machine().View(func(v fsm.View) { erasures = v.Erasures() }) // before the list, during which they may end
	backups, err = c.listSnapshotsOn(ctx, nodes, volume, repository)
	return c.withoutErasedSnapshots(backups, erasures), err
}

func (c *Coordinator) listSnapshotsOn(ctx context.Context, nodes []*fsm.Node, volume string, repository plan.Repository) (_ [][]restic.Snapshot, err error) {
	for _, n := range nodes {
		client := c.clientFor(n.ID)
		backups, refused, failure := client.ListSnapshots(ctx, volume, repository)
		c.closeClient(client)
		if _, isPartial := errors.AsType[restic.UnreadableError](failure); failure == nil || isPartial {
			return backups, failure
		}
		if err = fmt.Errorf("on %s: %w", n.Name, failure); refused || ctx.Err() != nil {
			break
		}
	}
	return nil, cmp.Or(err, errors.New("no node is running"))
}

// findRepositoryReaders returns the repository of some settings, and the nodes to ask for its content, the best first.
func (c *Coordinator) findRepositoryReaders(settings *tree.Backup) (_ plan.Repository, nodes []*fsm.Node) {
	var secrets []fsm.Sealed
	c.cfg.Cluster.Machine().View(func(v fsm.View) {
		secrets = v.Secrets()
		for _, n := range v.Roster().All() {
			if n.ID == c.cfg.NodeID {
				nodes = slices.Insert(nodes, 0, n)
			} else if n.State == fsm.NodeAlive && !n.Worker {
				nodes = append(nodes, n)
			}
		}
	})
	return openRepository(settings, secrets, c.cfg.Unseal), nodes[:min(len(nodes), maxRepositoryReaders)]
}
