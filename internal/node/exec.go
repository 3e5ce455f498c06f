package node

import (
	"context"
	"errors"
	"sync"

	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/wire/execstream"
	"github.com/selfware/selfware/tree"
)

// execInChild starts a command in the environment of a child that runs on this node, or in a new container of a child.
func (n *Node) execInChild(ctx context.Context, child tree.Ref, command execstream.Command) (execstream.Process, error) {
	if n.host != nil {
		return nil, errors.New("its node is embedded in a program, and runs no processes")
	}
	if !command.NewContainer {
		return n.execInRunningChild(ctx, child, command)
	}
	spec, err := n.findSpecForNewContainer(ctx, child)
	if err != nil {
		return nil, err
	}
	start := func() (execstream.Process, error) { return n.runner.Exec(ctx, spec, command) }
	if spec.Folders == nil {
		return start()
	}
	return n.commands.trackCommand("exec --new "+child.Path+" -- "+command.Name, spec.Folders.Volumes, start)
}

// execInRunningChild wakes a child that is asleep, and keeps it awake until the command has exited.
func (n *Node) execInRunningChild(ctx context.Context, child tree.Ref, command execstream.Command) (_ execstream.Process, err error) {
	release := sync.OnceFunc(n.agent.KeepAwake(ctx, child))
	defer func() {
		if err != nil {
			release()
		}
	}()
	spec, err := n.agent.RunningSpec(ctx, child)
	if err != nil {
		return nil, err
	}
	process, err := n.runner.Exec(ctx, spec, command)
	if err != nil {
		return nil, err
	}
	return wakingCommand{process, release}, nil
}

// wakingCommand keeps its child awake until it has exited or is closed.
type wakingCommand struct {
	execstream.Process
	release func()
}

// Wait implements execstream.Process.
func (c wakingCommand) Wait() execstream.Exit {
	defer c.release()
	return c.Process.Wait()
}

// Close implements execstream.Process.
func (c wakingCommand) Close() {
	defer c.release()
	c.Process.Close()
}

func (n *Node) findSpecForNewContainer(ctx context.Context, child tree.Ref) (runner.Spec, error) {
	if n.cluster == nil {
		return runner.Spec{}, errors.New("a worker node knows only its running children")
	}
	order, secrets, err := n.cluster.OrderForCommand(child.Path)
	if err != nil {
		return runner.Spec{}, err
	}
	return n.agent.SpecOfOrder(ctx, order, secrets)
}
