package metrics

import "sync/atomic"

// Limit counts how often a limit was reached in this process.
type Limit struct {
	Name string // the value of the label "limit"
	Row  string // the beginning of its row in docs/reference/limits.md or docs/internals/limits.md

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
	LimitNodes        = registerLimit("nodes", "nodes, including those that have left")
	LimitTrees        = registerLimit("trees", "trees")
	LimitChildren     = registerLimit("children", "children in all trees")
	LimitEachNode     = registerLimit("each_node", "children that `each_node` adds for a new node")
	LimitSecrets      = registerLimit("secrets", "secrets")
	LimitGrants       = registerLimit("grants", "people and programs with access")
	LimitWorkerTokens = registerLimit("worker_tokens", "tokens for worker nodes")

	LimitProposals = registerLimit("leader_requests", "requests waiting for the next log entry")
	LimitEntry     = registerLimit("entry_bytes", "size of a log entry")
	LimitContacts  = registerLimit("leader_contacts", "nodes that contact the leader in one term")

	LimitHandshakes = registerLimit("port_handshakes", "handshakes in progress")
	LimitPortConns  = registerLimit("port_connections", "open connections")

	LimitAPIConns    = registerLimit("api_connections", "API connections")
	LimitRequests    = registerLimit("api_requests", "concurrent requests")
	LimitStreams     = registerLimit("api_streams", "event and log streams")
	LimitBody        = registerLimit("api_body", "size of a request body")
	LimitBodies      = registerLimit("api_bodies", "total size of request bodies")
	LimitCredentials = registerLimit("api_wrong_credentials", "failed authentications from one address")
	LimitLeaderWait  = registerLimit("api_leader_wait", "time that a request waits for a leader")

	LimitOrders      = registerLimit("orders", "orders that an agent holds")
	LimitUnacked     = registerLimit("unacknowledged_events", "events that the leader has not acknowledged")
	LimitFollowers   = registerLimit("log_followers", "clients that follow logs")
	LimitExecs       = registerLimit("exec_commands", "commands that exec runs")
	LimitLogSystem   = registerLimit("log_system", "output of a child waiting for the journal or syslog")
	LimitStoredFiles = registerLimit("stored_descriptors", "file descriptors that children store")
)

// Limits writes the counter of every limit.
func (w *Writer) Limits() {
	for _, l := range limits {
		w.Put(LimitReached, float64(l.Times()), l.Name)
	}
}
