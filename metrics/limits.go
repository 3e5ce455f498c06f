package metrics

import "sync/atomic"

// Limit counts how often a limit was reached in this process.
type Limit struct {
	Name string // the value of the label
	Row  string // how its row in docs/limits.md begins

	times atomic.Uint64
}

// Reached counts once.
func (l *Limit) Reached() { l.times.Add(1) }

// Times returns the count.
func (l *Limit) Times() uint64 { return l.times.Load() }

var limits []*Limit

// Limits returns all that are counted.
func Limits() []*Limit { return limits }

func limit(name, row string) *Limit {
	l := &Limit{Name: name, Row: row}
	limits = append(limits, l)
	return l
}

// The limits at which a node refuses or holds up work.
var (
	LimitNodes        = limit("nodes", "nodes, those that left among them")
	LimitTrees        = limit("trees", "trees")
	LimitChildren     = limit("children", "children of all trees")
	LimitEachNode     = limit("each_node", "nodes, where children with `each_node` would be too many")
	LimitSecrets      = limit("secrets", "secrets")
	LimitGrants       = limit("grants", "people and programs with access")
	LimitWorkerTokens = limit("worker_tokens", "tokens for worker nodes")

	LimitProposals = limit("leader_requests", "requests that wait for the next entry")
	LimitEntry     = limit("entry_bytes", "bytes of one entry")
	LimitContacts  = limit("leader_contacts", "nodes heard of in a term")

	LimitHandshakes = limit("port_handshakes", "handshakes under way")
	LimitPortConns  = limit("port_connections", "connections open")

	LimitAPIConns    = limit("api_connections", "connections")
	LimitRequests    = limit("api_requests", "requests at once")
	LimitStreams     = limit("api_streams", "streams of events and logs")
	LimitBody        = limit("api_body", "body")
	LimitBodies      = limit("api_bodies", "bodies together")
	LimitCredentials = limit("api_wrong_credentials", "wrong credentials of one address")
	LimitLeaderWait  = limit("api_leader_wait", "waiting for a leader")

	LimitOrders      = limit("orders", "orders held")
	LimitUnacked     = limit("unacknowledged_events", "events not acknowledged")
	LimitFollowers   = limit("log_followers", "followers of logs")
	LimitLogSystem   = limit("log_system", "output of a child that waits for a log system")
	LimitStoredFiles = limit("stored_descriptors", "descriptors that children store")
)

// Limits writes all their counters.
func (w *Writer) Limits() {
	for _, l := range limits {
		w.Put(LimitReached, float64(l.Times()), l.Name)
	}
}
