package machines

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/remote/ssh"
)

// maxPause is the longest time that pause-node accepts.
const maxPause = 168 * time.Hour

// maxReconnectPause keeps the connections to a booting machine below the rule `ufw limit ssh`. That refuses the sixth
// connection within 30 s, and counts each refused connection twice.
const maxReconnectPause = 12 * time.Second

// RebootOptions are the choices for Reboot.
type RebootOptions struct {
	// IfNeeded skips the machines that have no /run/reboot-required.
	IfNeeded bool
	// MayPause allows pausing any node that cannot be drained, or only by copying a volume.
	MayPause bool
	// IsAttended means that a person confirms the plan, which allows the pauses that the plan shows.
	IsAttended bool
}

// Reboot reboots one machine at a time. It begins with the machine at which an earlier run was interrupted.
func (o *Operator) Reboot(ctx context.Context, c Cluster, options RebootOptions) error {
	s, err := o.surveyCluster(ctx, c)
	if err != nil {
		return err
	}
	due := selectMachines(moveToFront(s.machines, s.isRebooting), func(m *machine) bool {
		return !options.IfNeeded || m.fact("reboot-required") != "" || s.isRebooting(m)
	})
	if len(due) == 0 {
		o.printLine("No machine needs a reboot.")
		return s.skippedError()
	}
	if err := o.confirmReboots(s, due, options); err != nil {
		return err
	}
	for _, m := range due {
		r := reboot{Operator: o, m: m, bootID: m.fact("boot"), isContinued: s.isRebooting(m), mayPause: options.MayPause || s.state.explainPause(m) != ""}
		if m.wasRebooted() {
			r.bootID = m.fact("rebooting-from")
		} else if err := o.prepareNextKernel(ctx, m, s.state); err != nil {
			return adviseRepeating(stoppedError(m, err))
		}
		if err := r.runSteps(ctx); err != nil {
			return adviseRepeating(stoppedError(m, err))
		}
	}
	o.printLine("The reboots are finished, and all nodes are up.")
	return s.skippedError()
}

// wasRebooted reports whether an interrupted run has rebooted the machine, and it needs no further reboot.
func (m *machine) wasRebooted() bool {
	from := m.fact("rebooting-from")
	return from != "" && from != m.fact("boot") && m.fact("reboot-required") == ""
}

func (o *Operator) confirmReboots(s survey, due []*machine, options RebootOptions) error {
	if err := s.state.checkNoMaintenance(selectMachines(due[:1], s.isRebooting)...); err != nil {
		return fmt.Errorf("cannot begin: %w", err)
	}
	rows := [][]string{{"NODE", "SSH", "ITS CHILDREN"}}
	for _, m := range due {
		effect := "move to other nodes"
		switch reason := s.state.explainPause(m); {
		case m.wasRebooted():
			effect = "may return; an interrupted run has already rebooted it"
		case !m.startsAtBoot():
			return fmt.Errorf("cannot reboot %s: its node would not start again; run `systemctl enable selfware-node` there", m.node.Name)
		case reason != "" && !options.MayPause && !options.IsAttended:
			return needsPauseError(m, reason)
		case reason != "":
			effect = "are down during the reboot, because " + reason
		case options.MayPause:
			effect += "; those that cannot are down during the reboot"
		}
		rows = append(rows, []string{m.node.Name, m.host.String(), effect})
	}
	o.printTable(rows)
	o.printModulesPlan(due)
	if len(s.state.Nodes) == 2 {
		o.printLine("Only one of two nodes votes. While it reboots, exclusive and mirrored children are down.")
	}
	return o.Confirm()
}

// explainPause says why a machine's node should be paused instead of drained. It returns "" if it should be drained.
func (s clusterState) explainPause(m *machine) string {
	switch {
	case len(s.Nodes) == 1:
		return "there is no other node"
	case s.findNode(m).Paused != nil:
		return "the node is paused"
	}
	for _, v := range s.volumes {
		if v.Node == m.node.Name && v.Mirror == nil && !v.EachNode {
			return "the volume " + v.Name + " has no mirror"
		}
	}
	return ""
}

func needsPauseError(m *machine, reason string) error {
	return fmt.Errorf("cannot drain %s: %s\nAdd --pause to leave its children there, which are then down during the reboot", m.node.Name, reason)
}

// checkNoMaintenance returns an error if a node is drained or paused, except on the given machines.
func (s clusterState) checkNoMaintenance(except ...*machine) error {
	others := s.listNodesWithout(except)
	for _, n := range s.Nodes {
		if isInMaintenance(n) && slices.Contains(others, n.Name) {
			command := map[apitype.NodeState]string{apitype.NodeDraining: "undrain", apitype.NodePaused: "resume-node"}[n.Status]
			return fmt.Errorf("node %s is %s, so somebody else may be working on it; if not, run `%s`", n.Name, n.Status, cmdline.Format(command, n.Name))
		}
	}
	return nil
}

// reboot is the reboot of one machine.
type reboot struct {
	*Operator
	m           *machine
	bootID      string // the machine has rebooted when it has another
	mayPause    bool
	isContinued bool // an earlier run may have drained or paused the node
}

// runAction runs scripts/reboot.sh.
func (r reboot) runAction(ctx context.Context, action string) (hasRebooted bool, err error) {
	output, err := r.runScript(ctx, r.m.host, "reboot", nil, action, r.bootID)
	current := strings.TrimSpace(output)
	return err == nil && current != "" && current != r.bootID, err
}

func (r reboot) runSteps(ctx context.Context) error {
	hasRebooted, err := r.runAction(ctx, "check")
	if err != nil {
		return err
	}
	var before clusterState
	if !hasRebooted {
		if before, err = r.waitForState(ctx, r.m, clusterState.checkRedundancy); err != nil {
			return err
		}
		if err := before.checkNoMaintenance(); err != nil && !r.isContinued {
			return err
		}
		if err := r.beginMaintenance(ctx, before); err != nil {
			return r.cancelMaintenance(ctx, err)
		}
		if err := r.rebootAndWait(ctx); err != nil {
			return err
		}
	}
	if err := r.waitUntil(ctx, r.endMaintenance); err != nil {
		return err
	}
	if err := r.completeRunningKernel(ctx, r.m); err != nil {
		return err
	}
	_, err = r.waitForState(ctx, r.m, func(s clusterState) error { return cmp.Or(s.checkRedundancy(), s.checkChildren(before)) })
	if err != nil {
		return err
	}
	r.printStep(r.m, "is back")
	_, err = r.runAction(ctx, "end")
	return err
}

// beginMaintenance drains or pauses the node. It looks for other such nodes afterwards too, so if two people begin at
// the same moment, at least one of them sees the other.
func (r reboot) beginMaintenance(ctx context.Context, s clusterState) error {
	if _, err := r.runAction(ctx, "begin"); err != nil {
		return err
	}
	if err := r.drainOrPause(ctx, s.explainPause(r.m)); err != nil {
		return err
	}
	s, err := r.waitForState(ctx, r.m, clusterState.checkRedundancy)
	if err == nil && !isInMaintenance(s.findNode(r.m)) {
		err = errors.New("somebody else has undrained or resumed the node")
	}
	return cmp.Or(err, s.checkNoMaintenance(r.m))
}

func (r reboot) drainOrPause(ctx context.Context, reasonToPause string) error {
	if reasonToPause == "" {
		r.printStep(r.m, "draining")
		_, err := r.runNodeCommand(ctx, r.m, "drain", "--timeout="+r.Timeout.String(), "--", r.m.node.Name)
		if err == nil || !OnlyChildrenStay(r.m.node.Name, err.Error()) {
			return err
		}
		reasonToPause = err.Error()
	}
	if !r.mayPause {
		return needsPauseError(r.m, reasonToPause)
	}
	r.printStep(r.m, "pausing")
	length := min(3*r.Timeout, maxPause) // three steps follow before the node is resumed
	_, err := r.runNodeCommand(ctx, r.m, "pause-node", "--for="+length.String(), "--why=machines reboot", "--", r.m.node.Name)
	return err
}

// OnlyChildrenStay reports whether the error output of drain says that everything has moved, except the children that
// cannot. Released versions have no exit code for that, so the text must stay as it is. It must begin the message,
// because drain also names such children after a timeout, and after another child has failed on its new node.
func OnlyChildrenStay(node, output string) bool {
	return strings.Contains(output, "selfware-node: node "+node+" is draining, but these children cannot move")
}

// cancelMaintenance tries to return a node to service that was not rebooted, and returns the cause with the outcome.
func (r reboot) cancelMaintenance(ctx context.Context, cause error) error {
	if err := r.endMaintenance(ctx); err != nil {
		return fmt.Errorf("%w\nThe node may still be drained or paused", cause)
	}
	_, _ = r.runAction(ctx, "end") // the file is ignored while the node is alive and has not rebooted
	return fmt.Errorf("%w\nThe node was not rebooted, and is no longer drained or paused", cause)
}

func (r reboot) rebootAndWait(ctx context.Context) error {
	r.printStep(r.m, "rebooting")
	// The reboot may end the connection or kill the script, so only the exit code of systemctl means a refusal.
	var exit *ssh.Error
	if _, err := r.runAction(ctx, "reboot"); errors.As(err, &exit) && exit.Code == 1 {
		return r.cancelMaintenance(ctx, fmt.Errorf("cannot reboot %w", err))
	}
	var pause time.Duration
	return r.waitUntil(ctx, func(ctx context.Context) error {
		wait.Sleep(ctx, pause)
		pause = min(pause+maxReconnectPause/3, maxReconnectPause)
		r.Remote.Disconnect(ctx, r.m.host)
		switch hasRebooted, err := r.runAction(ctx, "check"); {
		case err != nil:
			return fmt.Errorf("the machine is not back: %w", err)
		case !hasRebooted:
			return errors.New("the machine has not rebooted")
		}
		return nil
	})
}

// endMaintenance undrains and resumes the node. It returns nil only if the cluster then sees the node as alive.
func (r reboot) endMaintenance(ctx context.Context) error {
	s, err := r.fetchState(ctx, r.m)
	if err == nil && s.findNode(r.m).Status == apitype.NodeDraining {
		_, err = r.runNodeCommand(ctx, r.m, "undrain", "--", r.m.node.Name)
	}
	// Resuming a node that has not yet reconnected would move its children.
	if n := s.findNode(r.m); err == nil && isUp(n) && n.Paused != nil {
		_, err = r.runNodeCommand(ctx, r.m, "resume-node", "--", r.m.node.Name)
	}
	if err == nil {
		s, err = r.fetchState(ctx, r.m)
	}
	if err = cmp.Or(err, s.checkLeader()); err != nil {
		return err
	}
	if status := s.findNode(r.m).Status; status != apitype.NodeAlive {
		return fmt.Errorf("node %s is %s", r.m.node.Name, cmp.Or(string(status), "not in the cluster"))
	}
	return nil
}
