package history

// Request is a client's request to the register behind a port, sent as a line of JSON. It is a Read, or
// a Write of a value that no other client writes.
type Request struct {
	Kind  Kind   `json:"kind"`
	Value string `json:"value,omitempty"`
}

// Reply is the response to a Request: the register's value, the process that responded, and the time at
// which it responded.
type Reply struct {
	Value      string `json:"value"`
	Generation uint64 `json:"generation"`
	Epoch      uint64 `json:"epoch"`
	Said       Time   `json:"said"`
}

// Before reports whether r is from an older process than other.
func (r Reply) Before(other Reply) bool {
	return r.Generation < other.Generation || r.Generation == other.Generation && r.Epoch < other.Epoch
}

// Exchange is one request through a relay, with its reply or an error.
type Exchange struct {
	Request
	Node  string `json:"node"` // the node that the client ran on
	Began Time   `json:"began"`
	Ended Time   `json:"ended"`
	// Fresh is set on the first request of a connection. Began is then the time of the dial.
	Fresh bool   `json:"fresh,omitempty"`
	Reply Reply  `json:"reply,omitzero"`
	Error string `json:"error,omitempty"`
}
