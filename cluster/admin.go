package cluster

import (
	"context"

	"github.com/selfware/selfware/fsm"
)

// lookUp finds a node by its name or id.
func (n *Node) lookUp(key string) (node *fsm.Node, err error) {
	n.rep.m.View(func(v fsm.View) { node, err = v.Node(key) })
	return node, err
}

// SaveSnapshot returns the whole present state, for RestoreSnapshot. Leader only.
func (n *Node) SaveSnapshot(ctx context.Context) ([]byte, error) {
	if err := n.Verify(ctx); err != nil {
		return nil, err
	}
	return n.rep.m.Snapshot()
}

type callerKey struct{}

// WithCaller names who asks for Leave, RestoreSnapshot or FinishUpgrade, for the record.
func WithCaller(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, callerKey{}, name)
}

// callerOf is empty if nobody was named.
func callerOf(ctx context.Context) string {
	name, _ := ctx.Value(callerKey{}).(string)
	return name
}
