// Package api is the HTTP API of a node. Its types are what programs send and receive; package
// client uses them from Go.
//
// Every node accepts every request. Requests about the cluster are forwarded to the leader over
// the cluster port, and requests for a log to the node that has it. Only a node's health,
// version and state hash are answered by the node itself. With stale=true a node answers at
// once from its own replica; a node without a vote has no replica and asks the leader. While
// there is no leader, a request waits and is retried for Config.HoldFor, so clients do not
// notice an election.
//
// Errors are answered with a Problem (RFC 9457): a stable code, and a sentence that says what
// to do. problem.go has the list. Answers contain node names, where the replicated state has
// node ids. The routes and their fields are in the OpenAPI 3.1 document, /openapi.json;
// testdata/operations.txt lists them.
//
// # Parts
//
// routes.go is the table of all routes. A request passes through admission (admit.go), which checks its caller and limits, and
// then through forwarding (forward.go), which takes it to the node that answers. Handlers read the replica through localState,
// and get usage, traffic and metrics from monitoring.
//
// # Guarantees
//
//   - A read is linearizable: its answer includes everything that any node acknowledged before
//     the request (P6). A stale read is not.
//   - A write is carried out at most once for each Idempotency-Key and content. If the client
//     sends no key, the first node creates one. So a node may repeat a write when an answer is
//     lost, and a client may when it gets the code uncertain. Transferring leadership and
//     restoring a snapshot have no such protection: they are sent again only if they certainly
//     were not sent before.
//   - Each event of the event stream has a position. A client that resumes at a position gets
//     everything after it, without gap or repetition, from any leader. If these events are no
//     longer kept, the answer is 410 and says where the history begins.
//   - A tree file takes effect only after a majority of the voters has its files (files_stage.go).
//   - Uploads and downloads of files and volumes are streamed through any node, and may take any
//     time while they make progress (bulk.go). A node does not repeat them; the client does.
//   - Requests, streams, bodies, headers and connections are limited (P15). Beyond a limit the
//     code is busy or too_large, and nothing was done. Administrators have a share that no other
//     caller can use up (shares.go, conns.go).
//
// # Security
//
// A request is forwarded only once. Headers between nodes are accepted only on the cluster
// port, where the other end has proven to be a node, and are removed elsewhere. On the public
// port, checks of Host and Origin keep other web sites out (guard.go).
//
// Root's rights exist only on the unix socket, because the owner of a TCP connection may be a proxy (caller.go).
//
// Each route names the role that its caller must have (routes.go). Each node checks the caller before it reserves
// anything for a request (admit.go). The node that answers decides from the replicated state
// (rights.go), and restricts a caller with rights for one tree to that tree (scope.go,
// internal/treeinfo/fields). A forwarding node passes on the identity of the caller (caller.go), never
// rights of its own. Streams end when the rights of their caller change. A voter whose replica may be
// out of date refuses remote callers (rights.go).
//
// # Faults
//
//   - No leader: the request waits, then gets 503 no_leader; nothing was done. If an earlier
//     attempt may have carried out a write, the code is uncertain instead, whatever happened
//     after it.
//   - The leader dies during a request: once this node notices, it stops waiting for the
//     answer, and sends reads and writes to the next leader.
//   - The leader is cut off: it cannot confirm that it leads, and says so. The request waits
//     until this node knows the new leader.
//   - The node that has a log is lost: 502 unreachable, with its name.
//   - The client of a stream is too slow: its connection is closed. A stream also ends when its
//     leader loses the leadership; package client continues with the next one.
//   - The node stops: streams end, waiting requests get 503, others have 150 ms to finish
//     (conns.go).
//
// The tests use three servers with real sockets and a log without raft. Slow clients, idle connections
// and timeouts are tested in simulated time.
package api
