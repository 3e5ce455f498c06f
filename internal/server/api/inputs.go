package api

import (
	"github.com/selfware/selfware/tree"
)

// answer is a JSON answer with the log index that it is from.
type answer[T any] struct {
	Index uint64 `header:"X-Selfware-Index" doc:"Log index of the state that the answer shows"`
	Body  T
}

// The embedded parts of inputs have exported names, because huma ignores others.

// Asked is the input of a read.
type Asked struct {
	Stale bool   `query:"stale" doc:"Answer at once from this node's copy of the state, which may be out of date. Without it the answer includes every change that was acknowledged before the request."`
	tree  string // the only tree that the answer may cover; empty means all trees
}

func (in *Asked) restrictToTree(tree string) { in.tree = tree }

// mayShow reports whether the answer may include a path.
func (in *Asked) mayShow(path string) bool { return in.tree == "" || tree.TreeName(path) == in.tree }

// treeNameInput is the input of a read about one tree.
type treeNameInput struct {
	Asked
	Name string `path:"name" maxLength:"64" doc:"Name of the tree"`
}

// Written is the input of a write.
type Written struct {
	Key string `header:"Idempotency-Key" doc:"Id of the request, at most 128 characters. A request that is repeated with the same id is carried out only once. If it is absent, the node generates an id."`
	By  string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded with the decision"`
}

// File is the text of a tree file.
type File struct {
	RawBody []byte `contentType:"application/yaml" required:"true" doc:"The tree file, in YAML or JSON"`
}
