// Package recovery implements `selfware-node recover`, for a cluster that has lost the majority
// of its voters for good. It reads the data dirs of stopped nodes, shows which has the most
// recent log and what would be lost, and, on request, makes one node the only voter, which
// continues with what it has on disk.
//
// The second of two nodes has no vote, but keeps a copy of the log. It can be recovered too, and the
// report then gives the time of its last entry.
//
// Reading changes nothing. The data dir of a running node is refused, since its store is
// locked. Without --force, two cases are refused: when another of the given dirs has a more
// recent log, and when the given dirs have a majority, since those nodes can simply be started
// and nothing is lost.
//
// A dir that cannot be read is shown with the reason and does not count. If writing fails,
// another attempt can recover the store.
package recovery
