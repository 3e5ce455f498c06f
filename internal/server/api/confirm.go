package api

import (
	"cmp"
	"context"
	"hash/crc32"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file has the one rule for all callers: a request that loses data or opens something goes ahead only if it confirms each
// of its risks. risks.go finds those risks.

// takeConfirmation removes the parameter confirm from a request, and returns its value. Every route accepts that parameter, so that
// a client need not know which routes can ask.
func takeConfirmation(r *http.Request) string {
	query := r.URL.Query()
	if !query.Has(apitype.ParamConfirm) {
		return ""
	}
	confirmation := strings.Join(query[apitype.ParamConfirm], ".")
	query.Del(apitype.ParamConfirm)
	r.URL.RawQuery = query.Encode()
	return confirmation
}

// checkConfirmed refuses a request unless it has confirmed all harmful risks. The refusal lists the confirmed risks too, so that
// its confirmation is complete.
func checkConfirmed(ctx context.Context, risks risk.List) error {
	risks = risks.KeepHarmful().Shorten()
	if !slices.ContainsFunc(risks, func(r view.Risk) bool { return !risk.IsConfirmed(r, requestInfoOf(ctx).confirmation) }) {
		return nil
	}
	lines := []string{"this can lose data or open something, so " + textutil.NothingWasDone + ":"}
	for _, r := range risks {
		lines = append(lines, "  "+r.String())
	}
	confirmation := view.FormatConfirmation(risks)
	lines = append(lines, "if you mean it, repeat the request with ?confirm="+confirmation+", or give --yes to the command of version 0.10 or later")
	p := newProblem(http.StatusConflict, apitype.CodeUnconfirmed, strings.Join(lines, "\n"))
	p.Risks, p.Confirm = risks, confirmation
	return p
}

// submitIfConfirmed submits a command, unless it has risks that its request has not confirmed. found has the risks that the state
// does not show. No other request can change the command's trees between the check and the commit.
func (s *Server) submitIfConfirmed(ctx context.Context, cmd fsm.Command, found risk.List) (fsm.Result, error) {
	trees := listTreesAtRisk(cmd)
	if len(trees) == 0 {
		return s.cluster.Submit(ctx, cmd)
	}
	unlock, err := s.riskLocks.lock(ctx, trees, s.countLockUnits(cmd))
	if err != nil {
		return fsm.Result{}, err
	}
	defer unlock()
	if err := s.checkRisksOfCommand(ctx, cmd, found); err != nil {
		return fsm.Result{}, err
	}
	ctx, cancel := s.detachCommit(ctx)
	defer cancel()
	return s.cluster.Submit(ctx, cmd)
}

// detachCommit returns the context for a commit that a lock covers. A command is committed even if its client goes away, so the next
// check must still wait for it. The context ends at the request's deadline, or when a server that stops cancels the request.
func (s *Server) detachCommit(request context.Context) (context.Context, context.CancelFunc) {
	deadline, hasDeadline := request.Deadline()
	if !hasDeadline {
		deadline = time.Now().Add(maxCommitWait)
	}
	ctx, cancel := context.WithDeadline(context.WithoutCancel(request), deadline)
	stop := context.AfterFunc(request, func() {
		select {
		case <-s.stopping.Done():
			cancel()
		case <-ctx.Done():
		}
	})
	return ctx, func() { stop(); cancel() }
}

// checkRisksOfCommand is checkConfirmed for the current state. It does not ask about a command that has been answered already, or
// that would be refused anyway.
func (s *Server) checkRisksOfCommand(ctx context.Context, cmd fsm.Command, found risk.List) (err error) {
	if err := s.cluster.Verify(ctx); err != nil { // a new leader may lack the latest changes
		return err
	}
	s.cluster.Machine().View(func(v fsm.View) {
		err = checkConfirmed(ctx, slices.Concat(listRisks(v, cmd), found))
		switch {
		case err == nil:
		case v.HasAnswered(cmd.Request):
			err = nil
		default:
			err = cmp.Or(findRefusal(v, cmd), err)
		}
	})
	return err
}

// findRefusal returns the error that the state machine would give to the applies and deletes in a command, or nil.
func findRefusal(v fsm.View, cmd fsm.Command) (err error) {
	parts := splitBatch(cmd)
	var files []*tree.Spec
	for _, part := range parts {
		if part.Type == fsm.TypeApplyTree {
			files = append(files, part.Tree)
		}
	}
	refusals := v.Refusals(files...)
	for _, part := range parts {
		switch part.Type {
		case fsm.TypeApplyTree:
			err, refusals = cmp.Or(err, v.CheckTag(part.Tree.Name, part.If), refusals[0]), refusals[1:]
		case fsm.TypeDeleteTree:
			err = cmp.Or(err, v.CheckTag(part.Name, part.If))
		}
	}
	return err
}

// countLockUnits returns how much of its trees' locks a command needs. Changes of names go together, except that a name which
// leaves volumes behind must not be added and removed at once.
func (s *Server) countLockUnits(cmd fsm.Command) int64 {
	isShared := cmd.Type == fsm.TypeNames && !cmd.Names.Purge
	if isShared && len(cmd.Names.Remove) > 0 {
		s.cluster.Machine().View(func(v fsm.View) { isShared = !poolHasVolumes(v, cmd.Names.Path) })
	}
	if isShared {
		return sharedLock
	}
	return exclusiveLock
}

// treeLocks has a fixed number of locks, each for many names of trees, because a request may name any tree.
type treeLocks []*semaphore.Weighted

func newTreeLocks() treeLocks {
	locks := make(treeLocks, 64)
	for i := range locks {
		locks[i] = semaphore.NewWeighted(exclusiveLock)
	}
	return locks
}

// lock takes units of the locks of some trees, always in the same order.
func (locks treeLocks) lock(ctx context.Context, trees []string, units int64) (unlock func(), err error) {
	var indexes []int
	for _, name := range trees {
		indexes = append(indexes, int(crc32.ChecksumIEEE([]byte(name))%uint32(len(locks))))
	}
	slices.Sort(indexes)
	var held treeLocks
	unlock = func() {
		for _, lock := range held {
			lock.Release(units)
		}
	}
	for _, i := range slices.Compact(indexes) {
		if err := locks[i].Acquire(ctx, units); err != nil {
			unlock()
			return nil, newProblem(http.StatusServiceUnavailable, apitype.CodeBusy, "an earlier change has not finished; "+textutil.NothingWasDone+", so retry in a moment")
		}
		held = append(held, locks[i])
	}
	return unlock, nil
}
