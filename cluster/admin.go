package cluster

import (
	"context"

	"github.com/selfware/selfware/fsm"
)

// findNode returns the node with the given name or id from this node's replica.
func (n *Node) findNode(key string) (node *fsm.Node, err error) {
	n.rep.m.View(func(v fsm.View) { node, err = v.Node(key) })
	return node, err
}

// SaveSnapshot returns the whole current state in the form that RestoreSnapshot takes. Leader only.
func (n *Node) SaveSnapshot(ctx context.Context) ([]byte, error) {
	if err := n.Verify(ctx); err != nil {
		return nil, err
	}
	return n.rep.m.Snapshot()
}

type callerKey struct{}

// WithCaller returns a context that names who calls Leave, RestoreSnapshot or FinishUpgrade. The name is
// recorded with the change.
func WithCaller(ctx context.Context, name string) context.Context {
	return context.WithValue(ctx, callerKey{}, name)
}

// callerOf returns the name set by WithCaller, or "" if there is none.
func callerOf(ctx context.Context) string {
	name, _ := ctx.Value(callerKey{}).(string)
	return name
}
