// Package fsm is the replicated state: nodes, trees, and the stream of decisions. Every replica
// that applies the same entries has the same state, byte for byte (P8, P9). So there is no clock,
// no randomness and no I/O here, and nothing depends on the order of a map.
//
// An Entry has the leader's cluster time and a number of commands. Cluster time never goes back,
// whatever a leader writes. Each command gets a Result. A command that cannot be done gets a
// Result with an error and changes nothing; it never panics. A command names the epoch or the
// start of the node that it is for, and does nothing if there is a newer one (compare-and-set).
// Commands of users have a request id, so that a repeat after an unclear error changes nothing
// (P7).
//
// # Where to read on
//
//   - after.go: trees that come after other trees
//   - batch.go: changes of several trees, of which all are made or none
//   - checksum.go, digest.go: how a replica finds out that it differs from the others
//   - circuits.go, health.go: how bad nodes are told from bad children
//   - foreign.go: the state of another cluster
//   - image.go, load.go: snapshots, written while Apply goes on and read tree by tree
//   - level.go, needs.go: how builds of different versions work together
//   - storm.go: the rate limit for restarts
//   - words.go: texts in the state
//
// # Nodes and their leases
//
// A node that is lost, or has left, may go on running exclusive children until its lease has run
// out. Only the leader can tell when (package cluster). Until it says so with TypeNodeFenced, the
// node is unfenced. The exclusive lives that it may have are ordered there and nowhere else. Its
// record is kept under its id, even if a node with a new disk has taken its name. A node without
// exclusive lives is fenced as soon as it is lost. If an unfenced node comes back, it is asked
// which lives it still has, and continues with them.
//
// # Generations
//
// A restore and a forced recovery discard a part of the past, in which lives may have started.
// After a recovery, the log indexes of that time are even used again. So both begin a new
// generation. A life has the generation in which it was ordered to start. Of two lives of a
// child, the later one has the greater pair (generation, epoch), in whatever past it started.
//
// In a new generation, each node must first say which lives it has. Exclusive lives of the
// discarded time end when their lease runs out. So there is a quarantine, during which no lease
// may be granted.
//
// # Failures
//
//   - An entry with an unknown schema, command type or field: Apply returns an error and the node
//     must stop. If it skipped the entry, replicas would differ. Encode refuses such entries, so
//     that no leader commits one by mistake.
//   - A snapshot that cannot be decoded: Restore returns an error, and the state is unchanged.
//   - A checksum entry with another hash than this replica has: Apply applies it and returns
//     Diverged. The node must decide nothing before it has taken over the state of the others
//     (Adopt).
//   - A duplicate or late command: its Result is ErrStale.
//   - A limit is reached (nodes, trees, records, request ids, failures): the command is refused,
//     or the oldest item is dropped, or the newest failure counts against no node; see the
//     constants.
//
// # Tests
//
// Property tests apply random logs to two machines, restore one of them from snapshots on the
// way, compare all bytes after every entry, and count again what is derived. Other tests cut
// entries and snapshots at every byte, and two fuzz targets read arbitrary ones.
package fsm
