package apitype

import (
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/view"
)

// PauseNode is a request to pause a node.
type PauseNode struct {
	For string `json:"for,omitempty" maxLength:"32" doc:"How long the pause lasts, at most 168h. The default is 1h" example:"30m"`
	Why string `json:"why,omitempty" maxLength:"512" doc:"The reason; it is recorded with the decision" example:"a new kernel"`
}

// ResumeNode is a request to end the pause of a node.
type ResumeNode struct {
	Why string `json:"why,omitempty" maxLength:"512" doc:"The reason; it is recorded with the decision" example:"it is done"`
}

// Leaving is a child that a drain would move off its node.
type Leaving struct {
	Path string `json:"path"`
	// Nowhere is the reason why the child fits on no other node at the moment. It is empty if the child
	// fits somewhere.
	Nowhere string `json:"nowhere,omitempty"`
	// Stays is true if the child keeps running on the node for that reason, unless the drain is forced.
	Stays bool `json:"stays,omitempty" doc:"It fits on no other node, and keeps running unless the drain is forced"`
	// Pinned is true if the child has move_after: never, so that room on another node does not help.
	Pinned bool `json:"pinned,omitempty" doc:"It has move_after: never, so it moves only to a node that an operator names"`
	// HasVolumes is true if the child moves together with its data.
	HasVolumes bool `json:"has_volumes,omitempty" doc:"It moves with its volumes. If it stays, even a forced drain does not stop it"`
}

// Rebalance is a request to spread instances that share a node.
type Rebalance struct {
	Path   string `json:"path,omitempty" maxLength:"8192" doc:"Path of a child, a supervisor or a tree. The default is all trees" example:"shop/web"`
	DryRun bool   `json:"dry_run,omitempty" doc:"Only list the moves"`
	All    bool   `json:"all,omitempty" doc:"Also spread single workers, exclusive instances and named instances, each of which stops first"`
}

// Rebalanced is the answer to Rebalance.
type Rebalanced struct {
	Done
	Moves []Move `json:"moves" doc:"The moves that were planned. The instances of each child take turns"`
	Stays []Stay `json:"stays,omitempty" doc:"With all, the children that stay on a node with at least two more children than a healthy node"`
}

// Stay is a child that a rebalance leaves on a crowded node.
type Stay struct {
	Path string `json:"path" doc:"A single worker, or the child that has the instances"`
	Why  string `json:"why"`
}

// Move is a move of an instance between two nodes, which are given by name.
type Move struct {
	Path string `json:"path"`
	From string `json:"from"`
	To   string `json:"to"`
}

// Upgrade is a higher level of the replicated state that the leader knows, with the nodes that
// prevent it.
type Upgrade struct {
	// Level is the next level. Once the cluster has it, no node can go back to a version that
	// does not know it.
	Level int `json:"level"`
	// In is the time until the level rises by itself; empty if a node prevents that.
	In string `json:"in,omitempty" example:"42m0s"`
	// Blocked lists the nodes that must first be upgraded or come back. Held lists the nodes that wait
	// for `selfware-node upgrade --finish`.
	Blocked []Blocker `json:"blocked,omitempty"`
	Held    []Blocker `json:"held,omitempty"`
}

// Blocker is a node that prevents the next level.
type Blocker struct {
	Node string `json:"node"` // its name
	Why  string `json:"why"`
}

// NodeUsage is the resource usage of a node and its children.
type NodeUsage struct {
	ID    string `json:"id"`
	Node  string `json:"node" doc:"Its name"`
	Error string `json:"error,omitempty" doc:"Why there are no figures"`
	// Stores is set only in the answer that the leader gives to another node.
	Stores *view.StoreReport `json:"stores,omitempty" hidden:"true"`
	// Disks is set only in the answer to another node, because it names the children of all trees.
	Disks diskreport.NodeDisks `json:"disks,omitzero" hidden:"true"`
	// Network is set only in the answer to another node, like Disks.
	Network netmap.Faults `json:"network,omitzero" hidden:"true"`
	// Notices is set only in the answer to another node, like Disks.
	Notices []notice.Notice `json:"notices,omitempty" hidden:"true"`
	// Traffic is set only in the answer to another node, like Disks.
	Traffic []site.Traffic `json:"traffic,omitempty" hidden:"true"`
	nodereport.Sample
}

// Leave has the options of a request to remove a node.
type Leave struct {
	Lose   []string `json:"lose,omitempty" maxItems:"1000" doc:"Names of all volumes on the node, whose data is given up. A node with volumes cannot leave otherwise"`
	Stolen bool     `json:"stolen,omitempty" doc:"Others may control the node, so it leaves even if it reports stranded copies. Rotate the keys afterwards"`
}

// Drain has the options of a drain.
type Drain struct {
	Force bool `json:"force,omitempty" doc:"Move all children at once, and stop those that fit on no other node. The node may be draining already"`
}
