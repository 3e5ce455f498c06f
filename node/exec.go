package node

import (
	"context"
	"errors"

	"github.com/selfware/selfware/internal/process/execstream"
	"github.com/selfware/selfware/tree"
)

// execInChild starts a command in the environment of a child that runs on this node.
func (n *Node) execInChild(ctx context.Context, child tree.Ref, command execstream.Command) (execstream.Process, error) {
	if n.host != nil {
		return nil, errors.New("its node is embedded in a program, and runs no processes")
	}
	spec, err := n.agent.RunningSpec(ctx, child)
	if err != nil {
		return nil, err
	}
	return n.runner.Exec(ctx, spec, command)
}
