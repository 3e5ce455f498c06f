package history

// Listed records that the node By listed a problem for some time. The problem concerns one node or the
// whole cluster.
type Listed struct {
	By   string `json:"by"`
	Kind string `json:"kind"`
	Node string `json:"node,omitempty"`
	From Time   `json:"from"`
	To   Time   `json:"to"`
}
