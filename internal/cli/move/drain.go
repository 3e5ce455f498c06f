package move

import (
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
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/await"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/problems"
)

// DrainCommand returns the command drain.
func DrainCommand() *command.Command {
	return &command.Command{
		Name: "drain", Usage: "move all children off a node for maintenance, and wait until they are ready elsewhere", ArgsUsage: "NODE",
		Group: command.MaintainNodes,
		Description: "   The instances of a child take turns, and each_node instances stop last. A child that fits on no\n" +
			"   other node keeps running. The command then names it and exits with code 1.\n\n" +
			"   The node's volumes move too, including unused volumes and those of stopped children. The command names\n" +
			"   a volume that cannot move, and exits with code 1. Even --force does not stop a child with volumes.",
		Examples: []command.Example{
			{Args: "drain n2", Purpose: "Move all programs off n2 before maintenance"},
			{Args: "drain n2 --dry-run", Purpose: "Preview which programs would move"},
			{Args: "drain n2 --force", Purpose: "Also stop the programs that cannot move"},
		},
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "force", Usage: "move all children at once, and stop those that fit on no other node", DisableDefaultText: true},
			moveTimeoutFlag(),
		},
		Action: connect.WithClient(drainNode),
	}
}

// UndrainCommand returns the command undrain.
func UndrainCommand() *command.Command {
	return &command.Command{
		Name: "undrain", Usage: "allow children to run on a drained node again", ArgsUsage: "NODE",
		Group:    command.MaintainNodes,
		Examples: []command.Example{{Args: "undrain n2", Purpose: "Let n2 run programs again after maintenance"}},
		Action: connect.WithClientPrintingResult(func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error) {
			return cl.Undrain(ctx, c.Args().First())
		}),
	}
}

// drainNode drains a node, and waits until the node is empty and its children are ready elsewhere.
func drainNode(c *cli.Context, cl *client.Client) error {
	name := c.Args().First()
	timeout := c.Duration("timeout")
	st, err := cl.Status(c.Context)
	if err != nil {
		return err
	}
	send := cl.Drain
	if c.Bool("force") {
		send = cl.ForceDrain
	}
	e, err := previewEvacuation(c, cl, st, name, func(ch apitype.Leaving) bool { return !c.Bool("force") || ch.HasVolumes })
	if err != nil {
		return err
	}
	// If the node runs, an unavailable volume is on another node of the same name.
	isLost := slices.ContainsFunc(st.Nodes, func(n apitype.NodeStatus) bool { return n.Name == e.node && n.Status == apitype.NodeLost })
	volumes, err := newVolumeFollower(c, cl, func(v apitype.Volume) bool {
		return v.Node == e.node && (v.Status != apitype.VolumeUnavailable || isLost)
	})
	if err != nil {
		return err
	}
	done, err := send(c.Context, name)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.App.Writer, done.Message)
	if timeout <= 0 {
		return stayingError(name, e.staying)
	}
	ctx, cancel := volumes.withTimeout(c, timeout)
	defer cancel()
	volumes.addWaitingUsers(e.movingChildren, st.Trees)
	e.dropBrokenNames(st.Trees)
	d := drainFollower{cl: cl, out: c.App.Writer, node: name, timeout: timeout, children: e.movingChildren, volumes: volumes}
	d.exits = await.NewExitCheck(cl, nil)
	d.exits.Node = e.node
	for _, t := range st.Trees {
		d.exits.RecordProcesses(t.Children)
	}
	return signals.ExplainInterrupt(c, d.follow(ctx), "node "+name+" is still draining", "`"+cmdline.Format("undrain", name)+"` cancels the drain")
}

// stayingError names the children that keep running on a drained node. It returns nil if there are none.
// `machines reboot` of any version reads the first line; see machines.OnlyChildrenStay.
func stayingError(node string, staying []apitype.Leaving) error {
	if len(staying) == 0 {
		return nil
	}
	lines := []string{"node " + node + " is draining, but these children cannot move and keep running there:"}
	for _, ch := range staying {
		lines = append(lines, show.Clean(ch.Path+": "+ch.Nowhere))
	}
	if i := slices.IndexFunc(staying, func(ch apitype.Leaving) bool { return ch.Pinned }); i >= 0 {
		move := cmdline.FormatWithFlags("move", []string{staying[i].Path}, "--to=NODE")
		lines = append(lines, show.Clean("To move a child with move_after: never, copy its data to another node, then run `"+move+"`."))
	}
	if slices.ContainsFunc(staying, func(ch apitype.Leaving) bool { return !ch.Pinned }) {
		lines = append(lines, "A child that lacks room moves as soon as you make room on another node.")
	}
	force := "`" + cmdline.FormatWithFlags("drain", []string{node}, "--force") + "` stops these children instead. "
	if i := slices.IndexFunc(staying, func(ch apitype.Leaving) bool { return ch.HasVolumes }); i >= 0 {
		force = show.Clean("Even --force does not stop a child with volumes; `" + cmdline.Format("stop", staying[i].Path) + "` does. ")
	}
	lines = append(lines, force+"`"+cmdline.Format("undrain", node)+"` cancels the drain.")
	return errors.New(strings.Join(lines, "\n"))
}

// evacuation describes what happens to the children of a node that is drained or leaves.
type evacuation struct {
	movingChildren
	node     string            // the node's name; empty if there is no such node
	stranded []string          // paths that stop, and fit on no other node
	staying  []apitype.Leaving // children that keep running, because they fit on no other node
}

// previewEvacuation finds the children that must leave a node, and prints those that fit on no other node. mayStay
// reports whether such a child is allowed to keep running on the node.
func previewEvacuation(c *cli.Context, cl *client.Client, st apitype.Status, nameOrID string, mayStay func(apitype.Leaving) bool) (e evacuation, err error) {
	for _, n := range st.Nodes {
		if n.Name == nameOrID || n.ID == nameOrID {
			e.node = n.Name
		}
	}
	e.movingChildren = selectRunningWorkers(st.Trees, func(ch apitype.ChildStatus) bool { return ch.Node == e.node })
	e.dropBrokenNames(st.Trees)
	all, err := fetchLeaving(c.Context, cl, nameOrID, st)
	for _, ch := range all {
		switch {
		case ch.Stays && mayStay(ch):
			e.staying = append(e.staying, ch)
		case ch.Nowhere != "":
			e.stranded = append(e.stranded, show.Clean(ch.Path))
			fmt.Fprintf(c.App.Writer, "%s fits on no other node: %s\n", show.Clean(ch.Path), show.Clean(ch.Nowhere))
		}
	}
	return e, err
}

// fetchLeaving returns the children that must leave a node. A stand-in in st needs no other node, because it is removed by itself.
func fetchLeaving(ctx context.Context, cl drainClient, nameOrID string, st apitype.Status) ([]apitype.Leaving, error) {
	all, err := cl.Leaving(ctx, nameOrID)
	if connect.IsNotFound(err) {
		return nil, nil // the node does not exist, so the change will be refused
	}
	standIns := make(map[string]bool)
	for _, t := range st.Trees {
		for _, ch := range t.Children {
			if ch.StandIn {
				standIns[ch.Path] = true
			}
		}
	}
	return slices.DeleteFunc(all, func(ch apitype.Leaving) bool { return standIns[ch.Path] }), err
}

// drainClient is the part of *client.Client that following a drain needs.
type drainClient interface {
	Status(context.Context) (apitype.Status, error)
	Leaving(ctx context.Context, node string) ([]apitype.Leaving, error)
}

// drainFollower follows a drain until it is finished or cannot go on.
type drainFollower struct {
	cl       drainClient
	out      io.Writer
	node     string // name or id
	timeout  time.Duration
	children movingChildren
	volumes  volumeFollower
	exits    *await.ExitCheck // may be nil
	printed  []string         // the last list of remaining children that was printed
	// printedWait is the last line about suspect nodes that was printed.
	printedWait string
}

func (d *drainFollower) follow(ctx context.Context) error {
	for {
		staying, err := d.waitUntilNoneLeaves(ctx)
		if err != nil {
			return err
		}
		m := movingChildren{before: maps.Clone(d.children.before)}
		for _, ch := range staying {
			delete(m.before, ch.Path)
		}
		for _, v := range d.volumes.staying() {
			delete(m.before, v.User)
		}
		arrived, err := m.waitUntilMoved(ctx, await.NewTreeFetcher(d.cl))
		switch {
		case err != nil && len(staying) > 0:
			return errors.Join(err, stayingError(d.node, staying))
		case err != nil:
			return fmt.Errorf("node %s is empty, but not all of its children are ready elsewhere:\n%w", d.node, err)
		case len(staying) == 0:
			printArrivals(d.out, arrived)
			if err := errors.Join(d.volumes.stayingError(d.node), d.confirmExits(ctx)); err != nil {
				return err
			}
			fmt.Fprintf(d.out, "%s is drained and has no children left%s\n", d.node, d.volumes.describeEachNodeVolumes())
			return nil
		}
		// An extra instance may have taken room during the moves, and is gone now.
		if s, err := d.fetchState(ctx); err != nil || s.isStuck {
			printArrivals(d.out, arrived)
			return errors.Join(stayingError(d.node, staying), d.volumes.stayingError(d.node))
		}
	}
}

// ConfirmExits returns an error if the node counts as empty only because it is lost.
func (d *drainFollower) confirmExits(ctx context.Context) error {
	if d.exits == nil {
		return nil
	}
	return d.exits.ConfirmExits(ctx, "the drain")
}

// waitUntilNoneLeaves waits until the node is empty, or until it has only children that cannot move, which it returns.
func (d *drainFollower) waitUntilNoneLeaves(ctx context.Context) ([]apitype.Leaving, error) {
	waiting := progress.Begin(ctx, "node "+d.node+" to be empty")
	defer waiting.End()
	var staying []apitype.Leaving
	for {
		s, err := d.fetchState(ctx)
		switch {
		case err != nil && ctx.Err() == nil:
			return nil, err
		case err != nil:
		case s.isEmpty, s.isStuck:
			return s.staying, nil
		case len(s.remaining) > 0 && !slices.Equal(s.remaining, d.printed):
			if len(s.remaining) < len(d.printed) && d.volumes.restartTimeout != nil {
				d.volumes.restartTimeout() // children that need each other move one after the other
			}
			d.printed, staying = s.remaining, s.staying
			fmt.Fprintf(d.out, "  %d left: %s\n", len(s.remaining), console.ShortList(s.remaining))
		}
		if text := s.describeWaitForSuspects(); text != "" && text != d.printedWait {
			d.printedWait = text
			fmt.Fprintln(d.out, "  "+text)
		}
		if text := d.volumes.describeProgress(); text != "" {
			waiting.For(text)
		} else if len(d.printed) > 0 {
			waiting.For(progress.Left(d.printed, len(d.children.before), "children to leave "+d.node))
		}
		if !wait.Sleep(ctx, await.PollInterval) {
			if len(d.volumes.leaving()) > 0 {
				return nil, fmt.Errorf("node %s is not empty after %v, and is still draining:\n%w", d.node, d.timeout, d.volumes.unfinishedError(ctx))
			}
			const format = "node %s is not empty after %v, and is still draining. These children are still on it:\n%s"
			return nil, errors.Join(fmt.Errorf(format, d.node, d.timeout, strings.Join(d.printed, "\n")), stayingError(d.node, staying))
		}
	}
}

// drainState is the state of a drain at one poll.
type drainState struct {
	remaining []string // a line for each child that still runs on the node
	staying   []apitype.Leaving
	suspects  []string // the names of the other nodes that are suspect
	// isStuck is true if all children that should move must stay, and neither a suspect node nor another child may soon offer room.
	isEmpty, isStuck bool
}

func (d *drainFollower) fetchState(ctx context.Context) (s drainState, err error) {
	if err := d.volumes.poll(ctx); err != nil {
		return s, err
	}
	st, err := d.cl.Status(ctx)
	if err != nil {
		return s, err
	}
	name, children, mayGetRoom := d.node, 0, false
	for _, n := range st.Nodes {
		if n.Name == d.node || n.ID == d.node {
			name, children = n.Name, n.Children
		} else if n.Status == apitype.NodeSuspect && n.Paused == nil { // it answers again or is lost within seconds
			s.suspects = append(s.suspects, show.Clean(n.Name))
		}
	}
	for _, t := range st.Trees {
		for _, ch := range t.Children {
			mayGetRoom = mayGetRoom || await.WillFreeRoom(ch)
			if !ch.Supervisor && ch.Node == name && ch.HasRun() {
				s.remaining = append(s.remaining, describeRemaining(ch))
			}
		}
	}
	volumesLeave := len(d.volumes.leaving()) > 0
	s.isEmpty = children == 0 && len(s.remaining) == 0 && !volumesLeave
	if s.isEmpty {
		return s, nil
	}
	leaving, err := fetchLeaving(ctx, d.cl, d.node, st)
	d.volumes.markStayingUsers(leaving)
	s.staying = slices.DeleteFunc(slices.Clone(leaving), func(ch apitype.Leaving) bool { return !ch.Stays })
	s.isStuck = len(s.staying) > 0 && len(s.staying) == len(leaving) && !mayGetRoom && len(s.suspects) == 0 && !volumesLeave
	return s, err
}

// describeWaitForSuspects says that children stay on the node while other nodes are suspect, or returns "".
func (s drainState) describeWaitForSuspects() string {
	if len(s.staying) == 0 || len(s.suspects) == 0 {
		return ""
	}
	return show.Clean(s.staying[0].Path) + " fits on no node that answers; " + problems.DescribeAwaitedNodes(s.suspects)
}

func describeRemaining(ch apitype.ChildStatus) string {
	switch {
	case ch.Paused != nil:
		return show.Clean(fmt.Sprintf("%s (%s, paused)", ch.Path, ch.Status))
	case ch.WaitsFor != "":
		return show.Clean(fmt.Sprintf("%s (waits: %s)", ch.Path, ch.WaitsFor))
	case ch.Unreachable:
		return show.Clean(fmt.Sprintf("%s (%s)", ch.Path, show.ShortStatus(ch)))
	}
	return show.Clean(fmt.Sprintf("%s (%s)", ch.Path, ch.Status))
}
