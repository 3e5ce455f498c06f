// Package offline reads the disks of stopped nodes: the entries of the raft logs, the decisions that
// follow from them, and the hash of the state that each disk leads to (stream L). It works on copies of
// the raft folders.
//
// # Guarantees
//
//   - The state machine of this build computes the decisions again from the log.
//     What the nodes reported while they ran plays no part.
//   - Commands and decisions come from the entries that a majority of disks has, which
//     are committed. Hashes are taken at an index that slightly lagging disks have too.
//     The entries themselves are listed up to the end of each disk.
//   - A disk that cannot be read is reported with the reason, and the others are
//     still read.
package offline
