package execclient

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/tree"
)

// Start starts a command in the worker at request.Path, or in one of its instances. Once a worker has been chosen, it
// is returned even with an error. ctx applies only to the start.
func Start(ctx context.Context, cl *client.Client, request apitype.Exec) (apitype.ExecTarget, io.ReadWriteCloser, error) {
	if request.NewContainer {
		request.Path = chooseInstance(ctx, cl, request.Path)
		conn, err := cl.Exec(ctx, request)
		return apitype.ExecTarget{Path: request.Path, Node: "its node"}, conn, err
	}
	target, err := cl.ExecTarget(ctx, request.Path)
	if err != nil {
		return apitype.ExecTarget{}, nil, err
	}
	request.Path, request.Epoch = target.Path, target.Epoch
	conn, err := cl.Exec(ctx, request)
	return target, conn, err
}

// chooseInstance returns the first instance of the child at path, or path itself if that has no instances.
func chooseInstance(ctx context.Context, cl *client.Client, path string) string {
	t, _ := cl.Tree(ctx, tree.TreeName(path)) // the request for the command reports what is wrong
	for _, child := range t.Children {
		name, isBelow := strings.CutPrefix(child.Path, path+"/")
		isInstance := name == child.Node || strings.Trim(name, "0123456789") == ""
		if isBelow && isInstance && !child.Supervisor && !child.Extra {
			return child.Path
		}
	}
	return path
}

// ExplainDisconnect returns the error that a user sees in place of execstream.ErrDisconnected.
func ExplainDisconnect(target apitype.ExecTarget) error {
	return fmt.Errorf("lost the connection to %s, which kills the command if it is still running; "+
		"the network may have failed, a node may have been restarted or upgraded, or your access may have changed", target.Node)
}
