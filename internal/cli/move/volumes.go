package move

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
)

// volumeClient is the part of *client.Client that following volumes needs.
type volumeClient interface {
	await.ProblemClient
	Volumes(context.Context) ([]apitype.Volume, error)
}

// volumeFollower follows the volumes that move or drain takes along, and prints what happens to them. If there are
// none, it does nothing.
type volumeFollower struct {
	cl            volumeClient
	out, warnings io.Writer
	before        map[string]apitype.Volume // before the command, by name
	latest        []apitype.Volume          // the same volumes at the last poll
	printed       map[string]bool           // the keys of printOnce
	// restartTimeout is nil if the user has chosen the timeout.
	restartTimeout func()
	commands       await.CommandWatch
}

// newVolumeFollower returns a follower for the volumes for which include returns true. Call it before the move begins.
func newVolumeFollower(c *cli.Context, cl volumeClient, include func(apitype.Volume) bool) (volumeFollower, error) {
	f := volumeFollower{cl: cl, out: c.App.Writer, warnings: c.App.ErrWriter, before: make(map[string]apitype.Volume), printed: make(map[string]bool)}
	all, err := cl.Volumes(c.Context)
	for _, v := range all {
		if include(v) {
			f.before[v.Name] = v
		}
	}
	return f, err
}

// withTimeout returns the context for waiting. The default timeout begins again whenever data is being copied, because
// a large volume can take any time, and the leader ends a copy that fails.
func (f *volumeFollower) withTimeout(c *cli.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	if c.IsSet("timeout") {
		return context.WithTimeout(c.Context, timeout)
	}
	ctx, cancel := context.WithCancelCause(c.Context)
	timer := time.AfterFunc(timeout, func() { cancel(context.DeadlineExceeded) })
	f.restartTimeout = func() { timer.Reset(timeout) }
	return ctx, func() { timer.Stop(); cancel(nil) }
}

// countSettledOn counts the volumes that were on a node before the command, and were not moving.
func (f *volumeFollower) countSettledOn(node string) (count int) {
	for _, v := range f.before {
		if v.Node == node && v.Transfer == nil {
			count++
		}
	}
	return count
}

// findHome returns the node that had the volumes of a worker before the command, or "" if they do not move.
func (f *volumeFollower) findHome(path string) string {
	for _, v := range f.before {
		if !v.EachNode && await.IsUserOf(v, path) {
			return v.Node
		}
	}
	return ""
}

// addLinkedChildren adds to m the running workers that move because they share volumes with the others.
func (f *volumeFollower) addLinkedChildren(m movingChildren, trees []apitype.TreeStatus) {
	maps.Copy(m.before, selectRunningWorkers(trees, func(ch apitype.ChildStatus) bool { return f.findHome(ch.Path) != "" }).before)
}

// addWaitingUsers adds to m the users of the volumes that should run but had no process before the command.
func (f *volumeFollower) addWaitingUsers(m movingChildren, trees []apitype.TreeStatus) {
	for _, t := range trees {
		for _, ch := range t.Children {
			if ch.PID != 0 || ch.Job != nil || ch.Extra || !slices.Contains([]tree.Phase{tree.PhasePending, tree.PhaseStarting, tree.PhaseBackoff}, ch.Status) {
				continue
			}
			if home := f.findHome(ch.Path); home != "" {
				m.before[ch.Path] = apitype.ChildStatus{Path: ch.Path, Node: home}
			}
		}
	}
}

// poll fetches the state of the volumes, and prints what is new.
func (f *volumeFollower) poll(ctx context.Context) error {
	if len(f.before) == 0 {
		return nil
	}
	all, err := f.cl.Volumes(ctx)
	if err != nil {
		return err
	}
	f.latest = slices.DeleteFunc(all, func(v apitype.Volume) bool { return f.before[v.Name].Name == "" })
	for _, v := range f.latest {
		switch {
		case v.Status == apitype.VolumeMoving:
			f.reportMove(ctx, v)
		case f.hasMoved(v):
			f.printOnce(f.out, "moved "+v.Name, "  volume "+v.Name+" is on "+v.Node)
		}
	}
	return nil
}

func (f *volumeFollower) reportMove(ctx context.Context, v apitype.Volume) {
	t := v.Transfer
	if t.Phase == tree.TransferChoosing {
		return
	}
	if line := f.commands.DescribeWait(ctx, f.cl, f.listVolumesMovingWith(v)...); line != "" {
		f.printOnce(f.out, line, "  "+line)
	} else if t.Phase != tree.TransferStopping && f.restartTimeout != nil {
		f.restartTimeout()
	}
	step := "  copying volume %s from %s to %s"
	if m := v.Mirror; m != nil && m.InSync && m.Standby == t.To {
		step = "  switching volume %s from %s to its standby %s"
	}
	f.printOnce(f.out, fmt.Sprint("copying ", t.ID, v.Name), fmt.Sprintf(step, v.Name, v.Node, t.To))
	if t.Estimate == 0 || v.User == "" {
		return
	}
	downtime, users := show.RoughDuration(t.Estimate), cmp.Or(console.ShortList(v.MovesWith()), v.User)
	f.printOnce(f.out, fmt.Sprint("estimate ", t.ID), fmt.Sprintf("  expected downtime of %s: about %s, plus its stop and start", users, downtime))
	if t.Hold == 0 || t.Estimate <= t.Hold {
		return
	}
	const format = "warning: %s will be down for about %s, but its clients are held for only %s (hold), so their connections will be reset"
	warning := fmt.Sprintf(format, users, downtime, textutil.Duration(t.Hold))
	f.printOnce(f.warnings, fmt.Sprint("hold ", t.ID), warning)
}

// listVolumesMovingWith returns the names of all volumes in the transfer of v.
func (f *volumeFollower) listVolumesMovingWith(v apitype.Volume) (names []string) {
	for _, other := range f.latest {
		if other.Transfer != nil && other.Transfer.ID == v.Transfer.ID {
			names = append(names, other.Name)
		}
	}
	return names
}

func (f *volumeFollower) printOnce(w io.Writer, key, line string) {
	if !f.printed[key] {
		f.printed[key] = true
		fmt.Fprintln(w, show.Clean(line))
	}
}

func (f *volumeFollower) hasMoved(v apitype.Volume) bool { return v.Node != f.before[v.Name].Node }

// hasFailedAgain reports whether a move of the volume has failed since the command began.
func (f *volumeFollower) hasFailedAgain(v apitype.Volume) bool {
	earlier := f.before[v.Name].Failure
	return v.Failure != nil && (earlier == nil || earlier.Count != v.Failure.Count)
}

// describeProgress says what the command waits for, or returns "" if no volume is moving.
func (f *volumeFollower) describeProgress() string {
	var parts []string
	for _, v := range f.latest {
		if v.Status == apitype.VolumeMoving {
			parts = append(parts, v.Name+" ("+show.VolumeProgress(v)+")")
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return "data to move: " + console.ShortList(parts)
}

// waitUntilMoved waits until the moves of an operator have ended. It returns an error unless all volumes have arrived. to
// is the name of the required node, or "".
func (f *volumeFollower) waitUntilMoved(ctx context.Context, to string) error {
	waiting := progress.Begin(ctx, "data to move")
	defer waiting.End()
	for {
		err := f.poll(ctx)
		switch {
		case err != nil && ctx.Err() == nil:
			return err
		case err == nil && f.describeProgress() == "":
			return f.notMovedError(to)
		}
		waiting.For(f.describeProgress())
		if !wait.Sleep(ctx, await.PollInterval) {
			return errors.Join(errors.New("timed out, but the move continues"), f.unfinishedError(ctx))
		}
	}
}

func (f *volumeFollower) notMovedError(to string) (err error) {
	for _, v := range f.latest {
		if v.Node == to || to == "" && f.hasMoved(v) || f.before[v.Name].Status == apitype.VolumeCreating {
			continue
		}
		why := "the move was cancelled"
		if v.Failure != nil {
			why = v.Failure.Why
		}
		err = errors.Join(err, errors.New(show.Clean(fmt.Sprintf("the volume %s stays on %s: %s", v.Name, v.Node, why))))
	}
	return err
}

// unfinishedError names the volumes that are still to move, and the commands that they wait for. ctx has ended already.
func (f *volumeFollower) unfinishedError(ctx context.Context) (err error) {
	f.commands.FetchProblems(context.WithoutCancel(ctx), f.cl)
	for _, v := range f.leaving() {
		err = errors.Join(err, errors.New(show.Clean(fmt.Sprintf("the volume %s is still on %s: %s", v.Name, v.Node, show.VolumeProgress(v)))))
		if p := f.commands.FindProblem(v.Name); p.ID != "" {
			err = errors.Join(err, errors.New(show.Clean(p.Headline+": "+p.Cause)))
		}
	}
	return err
}

// cannotLeave reports whether a volume stays on its drained node. A failure from before the command does not count,
// because the drain tries again.
func (f *volumeFollower) cannotLeave(v apitype.Volume) bool {
	awaitsRetry := v.AwaitsRetry && !f.hasFailedAgain(v)
	return v.Status == apitype.VolumeUnavailable || v.Stays != "" && !awaitsRetry
}

// leaving returns the volumes that a drain is moving or is about to move.
func (f *volumeFollower) leaving() []apitype.Volume {
	return slices.DeleteFunc(slices.Clone(f.latest), func(v apitype.Volume) bool { return f.hasMoved(v) || v.EachNode || f.cannotLeave(v) })
}

// staying returns the volumes that a drain should move but cannot.
func (f *volumeFollower) staying() []apitype.Volume {
	return slices.DeleteFunc(slices.Clone(f.latest), func(v apitype.Volume) bool { return f.hasMoved(v) || v.EachNode || !f.cannotLeave(v) })
}

// markStayingUsers marks the children that fit on another node, but whose volumes cannot go there.
func (f *volumeFollower) markStayingUsers(children []apitype.Leaving) {
	for _, v := range f.staying() {
		for i, ch := range children {
			if await.IsUserOf(v, ch.Path) && !ch.Stays {
				children[i].Stays, children[i].Nowhere = true, "its volume "+v.Name+" cannot move"
			}
		}
	}
}

// stayingError names the volumes that stay on a drained node. It returns nil if there are none.
func (f *volumeFollower) stayingError(node string) error {
	var lines []string
	for _, v := range f.staying() {
		lines = append(lines, show.Clean(v.Name+": "+textutil.JoinClauses(v.Stays, v.Fault)))
	}
	if len(lines) == 0 {
		return nil
	}
	const format = "node %s still has these volumes:\n%s\nThe drain moves each as soon as it can; see their state with `%s`"
	return fmt.Errorf(format, node, strings.Join(lines, "\n"), cmdline.Format("volumes"))
}

// describeEachNodeVolumes returns a clause that names the volumes which belong to the drained node, or "".
func (f *volumeFollower) describeEachNodeVolumes() string {
	var names []string
	for _, v := range f.latest {
		if v.EachNode {
			names = append(names, v.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "; it keeps the volumes of its each_node instances: " + console.ShortList(names)
}
