package keeper

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// trialTime is how long the agent of a new binary may take until it reports Running. The agent of the
// previous binary gets the same time after a rollback. Tests set a shorter time.
var trialTime = 10 * time.Second

// proofTime is how long the new agent must keep running after it has reported Running. If it cannot
// apply a log entry, or fails with a peer, that shows within this time. Then it must answer a check.
const proofTime = time.Second

// rolledBack is part of the answer to an upgrade that was rolled back. The command of another release reads it.
const rolledBack = "the node was rolled back to the previous binary"

// WasRolledBack reports whether an error of Upgrade says that the node runs its previous binary again.
func WasRolledBack(err error) bool { return err != nil && strings.Contains(err.Error(), rolledBack) }

// formerPath returns a path by which this process can execute the previous binary.
func (r *upgradeRequest) formerPath() string { return "/proc/self/fd/" + strconv.Itoa(r.former) }

// restoreRequest returns the upgrade request that led to this state.
func (s *state) restoreRequest() *upgradeRequest {
	r := &upgradeRequest{former: s.Former, failed: s.Failed, outcome: s.Outcome}
	if s.Reply != 0 {
		file := os.NewFile(uintptr(s.Reply), "request")
		defer file.Close()
		if conn, err := net.FileConn(file); err == nil {
			r.conn, _ = conn.(*net.UnixConn)
		}
	}
	viaProc := s.Failed != "" || s.Outcome != "" // the process is then named after a link in /proc
	if exe, err := os.Executable(); err == nil && viaProc {
		// After HideMemory only root may write /proc/self/comm, but any thread may name the main thread.
		_ = os.WriteFile(fmt.Sprintf("/proc/self/task/%d/comm", os.Getpid()), []byte(filepath.Base(exe)), 0)
	}
	return r
}

// isOnTrial reports whether this is a new binary whose agent has not proved itself yet, and a rollback
// is possible.
func (k *Keeper) isOnTrial() bool {
	return k.upgrade != nil && k.upgrade.former != 0 && !k.ending
}

// onAgentRunning is called when the agent has sent Running.
func (k *Keeper) onAgentRunning() {
	k.manager.notifyReady()
	switch r := k.upgrade; {
	case r == nil || r.yielding || r.runs:
	case k.isOnTrial():
		r.runs = true
		k.due.Reset(proofTime)
	default:
		k.finishUpgrade(nil)
	}
}

// onTrialTimeout is called when trialTime or proofTime is over and the new agent is still there.
func (k *Keeper) onTrialTimeout() {
	switch r := k.upgrade; {
	case r.runs:
		r.awaitsAnswer = true
		k.takeAnswer() // an earlier answer proves nothing
		k.sendCheck()
	case k.isOnTrial():
		r.late = true
		k.procs.signalAgent(unix.SIGKILL)
	default:
		k.finishUpgrade(fmt.Errorf("the agent did not start within %v", trialTime))
	}
}

// answerThatEndsTrial returns the channel of the agent's answers if the trial lacks only an answer, and otherwise nil.
// If no answer comes, killUnresponsiveAgent kills the agent, and the keeper rolls back.
func (k *Keeper) answerThatEndsTrial() <-chan struct{} {
	if k.isOnTrial() && k.upgrade.awaitsAnswer && !k.checks.isHung {
		return k.answers
	}
	return nil
}

// describeAgentExit says what was wrong with an agent that has exited.
func (k *Keeper) describeAgentExit(s unix.WaitStatus) string {
	k.procs.lock()
	defer k.procs.mu.Unlock()
	switch r := k.upgrade; {
	case r != nil && r.late:
		return fmt.Sprintf("did not start within %v", trialTime)
	case k.checks.isHung:
		return fmt.Sprintf("hung, and was killed after %d checks without an answer", k.checks.missed)
	case k.procs.lastWord != "":
		return "exited: " + describeWaitStatus(s) + ": " + k.procs.lastWord
	}
	return "exited: " + describeWaitStatus(s)
}

// rollBack executes the previous binary, which starts its own agent. It returns only if that fails. failed is the reason.
func (k *Keeper) rollBack(failed string) {
	k.log.Error("rolling back to the previous binary: " + failed)
	r := k.upgrade
	files := fileLimit()
	err := k.execWithState(r.formerPath(), &state{Failed: failed})
	k.log.Error("cannot execute the previous binary; continuing with the new binary", "err", err)
	err = fmt.Errorf("%s; the rollback failed, because the previous binary cannot be executed: %w", failed, err)
	k.restoreFileLimit(files, err)
	k.finishUpgrade(err)
}

// finishUpgrade answers the upgrade request once its outcome is known. err says why the upgrade has
// failed.
func (k *Keeper) finishUpgrade(err error) {
	r := k.upgrade
	if r == nil || r.yielding {
		return
	}
	k.upgrade = nil
	k.manager.notifyReady() // or the service manager's reload would never end
	if r.former != 0 {
		unix.Close(r.former)
	}
	if r.failed != "" {
		now := fmt.Sprintf("%s; %s (%s)", r.failed, rolledBack, k.cfg.Version)
		if err != nil {
			now += ", but after the rollback " + err.Error()
		}
		err = errors.New(now)
		k.log.Warn("the upgrade has failed", "outcome", now)
	}
	if r.outcome != "" {
		err = errors.Join(errors.New(r.outcome), err)
	}
	r.sendReply(err)
}
