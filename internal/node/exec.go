package node

import (
	"context"
	"errors"

	"github.com/selfware/selfware/internal/base/execstream"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/tree"
)

// execInChild starts a command in the environment of a child that runs on this node, or in a new container of a child.
func (n *Node) execInChild(ctx context.Context, child tree.Ref, command execstream.Command) (execstream.Process, error) {
	if n.host != nil {
		return nil, errors.New("its node is embedded in a program, and runs no processes")
	}
	spec, err := n.findSpecForCommand(ctx, child, command.NewContainer)
	if err != nil {
		return nil, err
	}
	start := func() (execstream.Process, error) { return n.runner.Exec(ctx, spec, command) }
	if !command.NewContainer || spec.Folders == nil {
		return start()
	}
	return n.commands.trackCommand("exec --new "+child.Path+" -- "+command.Name, spec.Folders.Volumes, start)
}

func (n *Node) findSpecForCommand(ctx context.Context, child tree.Ref, isNewContainer bool) (runner.Spec, error) {
	if !isNewContainer {
		return n.agent.RunningSpec(ctx, child)
	}
	if n.cluster == nil {
		return runner.Spec{}, errors.New("a worker node knows only its running children")
	}
	order, secrets, err := n.cluster.OrderForCommand(child.Path)
	if err != nil {
		return runner.Spec{}, err
	}
	return n.agent.SpecOfOrder(ctx, order, secrets)
}
