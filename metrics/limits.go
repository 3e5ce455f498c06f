package metrics

import "sync/atomic"

// Limit counts how often a limit was reached in this process.
type Limit struct {
	Name string // the value of the label "limit"
	Row  string // the beginning of its row in docs/reference/limits.md

	times atomic.Uint64
}

// Reached records that the limit was reached once more.
func (l *Limit) Reached() { l.times.Add(1) }

// Times returns how often the limit was reached.
func (l *Limit) Times() uint64 { return l.times.Load() }

var limits []*Limit

// Limits returns all limits that have a counter.
func Limits() []*Limit { return limits }

func registerLimit(name, row string) *Limit {
	l := &Limit{Name: name, Row: row}
	limits = append(limits, l)
	return l
}

// The limits at which a node refuses or delays work.
var (
	LimitNodes        = registerLimit("nodes", "nodes, those that left among them")
	LimitTrees        = registerLimit("trees", "trees")
	LimitChildren     = registerLimit("children", "children of all trees")
	LimitEachNode     = registerLimit("each_node", "nodes, where children with `each_node` would be too many")
	LimitSecrets      = registerLimit("secrets", "secrets")
	LimitGrants       = registerLimit("grants", "people and programs with access")
	LimitWorkerTokens = registerLimit("worker_tokens", "tokens for worker nodes")

	LimitProposals = registerLimit("leader_requests", "requests that wait for the next entry")
	LimitEntry     = registerLimit("entry_bytes", "bytes of one entry")
	LimitContacts  = registerLimit("leader_contacts", "nodes heard of in a term")

	LimitHandshakes = registerLimit("port_handshakes", "handshakes under way")
	LimitPortConns  = registerLimit("port_connections", "connections open")

	LimitAPIConns    = registerLimit("api_connections", "connections")
	LimitRequests    = registerLimit("api_requests", "requests at once")
	LimitStreams     = registerLimit("api_streams", "streams of events and logs")
	LimitBody        = registerLimit("api_body", "body")
	LimitBodies      = registerLimit("api_bodies", "bodies together")
	LimitCredentials = registerLimit("api_wrong_credentials", "wrong credentials of one address")
	LimitLeaderWait  = registerLimit("api_leader_wait", "waiting for a leader")

	LimitOrders      = registerLimit("orders", "orders held")
	LimitUnacked     = registerLimit("unacknowledged_events", "events not acknowledged")
	LimitFollowers   = registerLimit("log_followers", "followers of logs")
	LimitLogSystem   = registerLimit("log_system", "output of a child that waits for a log system")
	LimitStoredFiles = registerLimit("stored_descriptors", "descriptors that children store")
)

// Limits writes the counter of every limit.
func (w *Writer) Limits() {
	for _, l := range limits {
		w.Put(LimitReached, float64(l.Times()), l.Name)
	}
}
