package history

// Listed is a problem of a node, or of the whole cluster, that the node By had on its list for a time.
type Listed struct {
	By   string `json:"by"`
	Kind string `json:"kind"`
	Node string `json:"node,omitempty"`
	From Time   `json:"from"`
	To   Time   `json:"to"`
}
