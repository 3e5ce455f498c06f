package await

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
)

// HasWaitForClients reports whether a worker of the deleted trees has not been signalled yet, because its clients must exit first.
func HasWaitForClients(ctx context.Context, cl *client.Client, names []string) bool {
	waits := func(ch apitype.ChildStatus) bool { return ch.Status == tree.PhaseStopping && ch.WaitsFor != "" }
	return slices.ContainsFunc(names, func(name string) bool {
		t, _ := cl.Tree(ctx, name) // waitUntilTreeDeleted asks again, and reports the error
		return slices.ContainsFunc(t.Children, waits)
	})
}

// statusClient is the part of *client.Client that reads the status.
type statusClient interface {
	Status(context.Context) (apitype.Status, error)
}

// NewTreeFetcher returns a function that reads the status of all trees.
func NewTreeFetcher(cl statusClient) func(context.Context) ([]apitype.TreeStatus, error) {
	return func(ctx context.Context) ([]apitype.TreeStatus, error) {
		st, err := cl.Status(ctx)
		return st.Trees, err
	}
}

// TurnsTimeout is how long a command waits by default for workers that take turns.
const TurnsTimeout = 10 * time.Minute

const (
	// PollInterval is the pause between two requests of a command that waits.
	PollInterval = 200 * time.Millisecond
	// StablePolls is how many polls in a row must find the children unchanged, so that a child that
	// crashes right after its start does not count as running.
	StablePolls = 5
)

// IsReady reports whether a worker has started and passes its readiness check, on a node that still answers.
func IsReady(ch apitype.ChildStatus) bool {
	return ch.Status == tree.PhaseRunning && ch.NotReady == "" && !ch.Unreachable
}

// WillFreeRoom reports whether a worker is about to give up its room on a node. A stand-in gives way to an instance that finds
// no other room.
func WillFreeRoom(ch apitype.ChildStatus) bool { return ch.StandIn || ch.Status == tree.PhaseStopping }

// FitsNowhere reports whether no node has room for a worker of the tree t, and no sibling is about to free some.
func FitsNowhere(t apitype.TreeStatus, ch apitype.ChildStatus) bool {
	return ch.Nowhere && !slices.ContainsFunc(t.Children, func(other apitype.ChildStatus) bool {
		return WillFreeRoom(other) && other.Path != ch.Path && path.Dir(other.Path) == path.Dir(ch.Path)
	})
}

// WaitsForMemory reports whether the node of a worker holds back its start. The cluster waits for that without a limit, and so
// does a command without --timeout.
func WaitsForMemory(ch apitype.ChildStatus) bool { return ch.WaitsForMemory && !ch.Unreachable }

// DescribeUnready says what a worker that moves or restarts is waiting for.
func DescribeUnready(ch apitype.ChildStatus) string {
	state, why := string(ch.Status), strings.TrimPrefix(ch.Reason, ch.Path+" ")
	switch {
	case ch.WaitsFor != "":
		state, why = "waits", ch.WaitsFor
	case ch.Unreachable:
		why = show.ShortStatus(ch)
	case ch.NotReady != "":
		state, why = "not ready", ch.NotReady
	case ch.Status == tree.PhaseRunning:
		why = "it must stay ready for min_ready"
	case ch.Status == tree.PhaseStopped && why == "": // such as a new instance of a stopped pool
		why = "it runs after `" + cmdline.Format("start", ch.Path) + "`"
	}
	return show.Clean(fmt.Sprintf("%s (%s): %s", ch.Path, state, why))
}

// IsRunningWorker reports whether a child is a worker that has a process or is asleep. Jobs and extra instances do not count.
func IsRunningWorker(ch apitype.ChildStatus) bool {
	return !ch.Supervisor && ch.Job == nil && !ch.Extra && ch.HasRun()
}

// IsUserOf reports whether the worker with this path runs and moves with a volume.
func IsUserOf(v apitype.Volume, worker string) bool {
	return worker == v.User || slices.ContainsFunc(v.MovesWith(), func(child string) bool { return paths.IsWithin(worker, child) })
}
