package keeper

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"golang.org/x/sys/unix"
)

// trialTime is how long the agent of a new binary may take until it runs. The agent of the former
// binary gets as long after a rollback. Both together with yieldTime are upgradeTime. Tests set a
// shorter time.
var trialTime = 10 * time.Second

// proofTime is how long it must run then. If it cannot apply an entry of the log, or fails with a
// peer, that shows within this time.
const proofTime = time.Second

// request returns the upgrade that led to this state.
func (s *state) request() *request {
	r := &request{version: s.Version, former: s.Former, failed: s.Failed, outcome: s.Outcome}
	if s.Reply != 0 {
		file := os.NewFile(uintptr(s.Reply), "request")
		defer file.Close()
		if conn, err := net.FileConn(file); err == nil {
			r.conn, _ = conn.(*net.UnixConn)
		}
	}
	viaProc := s.Failed != "" || s.Outcome != "" // the process is then named after a link in /proc
	if exe, err := os.Executable(); err == nil && viaProc {
		_ = os.WriteFile("/proc/self/comm", []byte(filepath.Base(exe)), 0)
	}
	return r
}

// onTrial tells whether this is a new binary whose agent has not proved itself, and a rollback is
// possible.
func (k *Keeper) onTrial() bool {
	return k.upgrade != nil && k.upgrade.former != 0 && !k.ending
}

// onAgentRuns is called when the agent says that it runs.
func (k *Keeper) onAgentRuns() {
	k.manager.isReady()
	switch r := k.upgrade; {
	case r == nil || r.ready || r.runs:
	case k.onTrial():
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
		k.finishUpgrade(nil)
	case k.onTrial():
		r.late = true
		k.procs.signalAgent(unix.SIGKILL)
	default:
		k.finishUpgrade(fmt.Errorf("the agent does not run within %v", trialTime))
	}
}

// whyAgentEnded says what was wrong with an agent that has ended.
func (k *Keeper) whyAgentEnded(s unix.WaitStatus) string {
	k.procs.lock()
	defer k.procs.mu.Unlock()
	switch r := k.upgrade; {
	case r != nil && r.late:
		return fmt.Sprintf("did not run within %v", trialTime)
	case k.procs.lastWord != "":
		return "does not stay: " + howOf(s) + ": " + k.procs.lastWord
	}
	return "does not stay: " + howOf(s)
}

// rollBack executes the former binary, which starts its own agent. It returns only if that fails.
func (k *Keeper) rollBack(why string) {
	failed := "the new agent " + why
	k.log.Error("going back to the former binary: " + failed)
	r := k.upgrade
	files := fileLimit()
	err := k.become("/proc/self/fd/"+strconv.Itoa(r.former), &state{Version: r.version, Failed: failed})
	k.log.Error("cannot execute the former binary; going on with this one", "err", err)
	err = fmt.Errorf("%s; and the former binary cannot be executed: %w", failed, err)
	k.restoreFileLimit(files, err)
	k.finishUpgrade(err)
}

// finishUpgrade answers the request for an upgrade, when its outcome is known. err says why it has
// failed.
func (k *Keeper) finishUpgrade(err error) {
	r := k.upgrade
	if r == nil || r.ready {
		return
	}
	k.upgrade = nil
	k.manager.isReady() // or its reload would never end
	if r.former != 0 {
		unix.Close(r.former)
	}
	if err != nil && r.version == 1 {
		err = fmt.Errorf("%w; the former binary has left no way back to it, so agents of this one go on being started", err)
	}
	if r.failed != "" {
		now := fmt.Sprintf("%s; the node runs the former binary again (%s)", r.failed, k.cfg.Version)
		if err != nil {
			now += ", and there too " + err.Error()
		}
		err = errors.New(now)
		k.log.Warn("the upgrade has failed", "outcome", now)
	}
	if r.outcome != "" {
		err = errors.Join(errors.New(r.outcome), err)
	}
	r.answer(err)
}
