package history

// Request is what a client asks of the register behind a port, as a line of JSON: a Read, or a Write of a value
// that nobody else writes.
type Request struct {
	Kind  Kind   `json:"kind"`
	Value string `json:"value,omitempty"`
}

// Reply is the answer: the value, which process says so, and when.
type Reply struct {
	Value      string `json:"value"`
	Generation uint64 `json:"generation"`
	Epoch      uint64 `json:"epoch"`
	Said       Time   `json:"said"`
}

// Before tells whether r is from an older process than other.
func (r Reply) Before(other Reply) bool {
	return r.Generation < other.Generation || r.Generation == other.Generation && r.Epoch < other.Epoch
}

// Exchange is one request through a relay, with its reply or an error.
type Exchange struct {
	Request
	Node  string `json:"node"` // of the client
	Began Time   `json:"began"`
	Ended Time   `json:"ended"`
	// Fresh: it is the first of its connection, and began with the dial.
	Fresh bool   `json:"fresh,omitempty"`
	Reply Reply  `json:"reply,omitzero"`
	Error string `json:"error,omitempty"`
}
