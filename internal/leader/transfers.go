package leader

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

const (
	// A transfer is aborted if one of its stores has not answered for this long. In the final phase a worker is down.
	finalPatience   = 10 * time.Second
	copyingPatience = time.Minute
	// stepRetry is the delay before a step that the log refused is considered again.
	stepRetry = 100 * time.Millisecond
)

// transferSteps has what the leader knows about transfers besides the state and the reports.
type transferSteps struct {
	mu sync.Mutex
	// submitting has the generations of the transfers for which a step is on its way into the log, and likewise the
	// steps of backups.
	submitting map[uint64]bool
	// imports has the imports that handlers on this leader own, by the name of the volume.
	imports map[string]*ownedImport
}

// ownedImport is an import whose archive this leader receives.
type ownedImport struct {
	// streamed is the generation of the import once the whole archive has been passed on.
	streamed uint64
	// abortedWhy is the reason that the leader gave when it aborted the import.
	abortedWhy string
}

// advanceTransfers submits the steps that are due. The caller holds term.refreshing.
func (t *term) advanceTransfers(s *situation) {
	t.steps.mu.Lock()
	defer t.steps.mu.Unlock()
	for _, transfer := range s.volumes.transfers {
		owner := t.steps.imports[transfer.Volumes[0]]
		op, why := nextStep(s, transfer, owner)
		if op == "" || t.steps.submitting[transfer.Generation] {
			continue
		}
		if owner != nil && transfer.Kind == fsm.TransferImport {
			owner.abortedWhy = why
		}
		t.steps.submitting[transfer.Generation] = true
		step := fsm.VolumeChange{Op: op, Transfer: transfer.Generation, Why: why}
		if transfer.Kind == fsm.TransferRestore && transfer.From != "" {
			step.NoSpace = s.store(transfer.To).transferOf(transfer.Generation).NoSpace
		}
		t.wg.Go(func() {
			if op == fsm.VolumeCopied && t.isHeldByCommand(s, transfer) {
				wait.Sleep(t.ctx, commandPoll)
				t.finishStep(transfer.Generation)
				return
			}
			cmd := fsm.Command{Type: fsm.TypeVolume, Volume: &step}
			if op == fsm.VolumeCommit && (transfer.Kind == fsm.TransferImport || transfer.Kind == fsm.TransferRestore) {
				t.commitReplacement(transfer, cmd)
				return
			}
			t.submitStep(transfer.Generation, cmd)
		})
	}
	t.advanceBackups(s)
}

// submitStep submits a step of the transfer or the backup that has this key in transferSteps.submitting.
func (t *term) submitStep(key uint64, step fsm.Command) {
	_, err := t.c.cfg.Cluster.Submit(t.ctx, step)
	if err != nil && !errors.Is(err, tree.ErrStale) && t.ctx.Err() == nil {
		t.c.cfg.Log.Warn("cannot advance a transfer of volumes", "generation", key, "why", err)
	}
	if err != nil {
		wait.Sleep(t.ctx, stepRetry)
	}
	t.finishStep(key)
}

// finishStep lets the transfer or the backup with this key take its next step.
func (t *term) finishStep(key uint64) {
	t.refresh() // first, so that the step is not taken again from an older situation
	t.steps.mu.Lock()
	delete(t.steps.submitting, key)
	t.steps.mu.Unlock()
	wait.Wake(t.wake)
}

// nextStep returns the step of a transfer that the reports call for, if any, and the reason for an abort. owner is nil
// unless a handler on this leader imports the transfer's volume.
func nextStep(s *situation, t fsm.Transfer, owner *ownedImport) (op fsm.VolumeOp, why string) {
	report := s.volumes.withMirrors(t, s.store(t.To).transferOf(t.Generation))
	isImport := t.Kind == fsm.TransferImport
	switch {
	case t.Phase == tree.TransferChoosing:
		return "", ""
	case isImport && owner == nil:
		return fsm.VolumeAbort, "the connection that sent the archive has ended"
	case report.Failed != "" && t.Kind != fsm.TransferCreate:
		return fsm.VolumeAbort, s.nodeName(t.To) + ": " + report.Failed
	case report.Ready && t.Phase == tree.TransferFinal && (!isImport || owner.streamed == t.Generation):
		return fsm.VolumeCommit, ""
	case t.Kind == fsm.TransferCreate: // it would only begin again
		return "", ""
	}
	patience := copyingPatience
	if t.Phase == tree.TransferFinal {
		patience = finalPatience
	}
	if why := whyStoresFail(s, []string{t.To, t.From}, patience); why != "" {
		return fsm.VolumeAbort, why
	}
	if t.Phase != tree.TransferCopying {
		return "", ""
	}
	switch has, why := targetHasFiles(s, t); {
	case why != "":
		return fsm.VolumeAbort, why
	case has && report.Copied:
		return fsm.VolumeCopied, ""
	}
	return "", ""
}

// whyStoresFail describes the first of the nodes whose store is unusable or has not answered for a time, or returns "".
func whyStoresFail(s *situation, nodes []string, patience time.Duration) string {
	for _, id := range nodes {
		switch st := s.store(id); {
		case st.unusable:
			return s.nodeName(id) + ": " + st.failure
		case st.failingFor >= patience:
			return fmt.Sprintf("the store of %s does not answer: %s", s.nodeName(id), st.failure)
		}
	}
	return ""
}

// targetHasFiles reports whether the target of a move has the files of the volumes' workers. It returns a reason if the
// target will not get them.
func targetHasFiles(s *situation, t fsm.Transfer) (has bool, whyNever string) {
	has = true
	for _, program := range s.volumes.programs[t.Generation] {
		hasThese, why := targetHasFilesOf(s, t, program)
		has, whyNever = has && hasThese, cmp.Or(whyNever, why)
	}
	return has, whyNever
}

// targetHasFilesOf is like targetHasFiles, for one program.
func targetHasFilesOf(s *situation, t fsm.Transfer, program *tree.Program) (has bool, whyNever string) {
	st := s.store(t.To)
	if !isShipped(program) {
		return true, ""
	}
	if st.report == nil {
		return false, ""
	}
	needed, found := foldersFor(tree.TreeName(t.Volumes[0]), program.ShippedFolders(), st.arch())
	missing := slices.DeleteFunc(needed, func(f plan.Folder) bool { return st.have[f] })
	switch n := nodeProgress(s, t.To, missing); {
	case !found:
		return false, fmt.Sprintf("the worker has no files for %s, the architecture of %s", st.arch(), n.Name)
	case n.NoSpace:
		return false, "the worker's files do not fit on " + n.describe()
	case s.hasAllReports() && slices.ContainsFunc(missing, func(f plan.Folder) bool { return len(s.holders(f)) == 0 }):
		return false, "no reachable node has the worker's files"
	}
	return len(missing) == 0, ""
}
