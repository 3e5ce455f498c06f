// Package gossip detects which nodes are alive. It wraps hashicorp/memberlist, and adds support for
// nodes that restart, change their address, or were cut off for a long time.
//
// Its results are only a hint. Only the raft leader declares a node lost.
//
// # Guarantees
//
//   - Every packet is encrypted and authenticated with the key, and bound to the cluster id.
//   - In a cluster of three nodes, the other nodes see a crashed node as dead within Timings.Detect,
//     and very rarely up to one Timings.ProbeInterval later.
//   - A node that is paused for less than 2 s (profile lan) is never seen as dead.
//   - When a partition has healed, all nodes see each other again after two rounds of Run, which take
//     about 20 s.
//   - Memory is bounded: at most 256 members that are not alive are kept, each described by at most 512
//     bytes.
//
// # Faults and their outcome
//
//   - A process or machine ends: the node is suspect, then dead. After a restart it is alive, with
//     a new boot id.
//   - Up to 10 % of the packets are lost: nothing happens, because probes also go through other nodes
//     and over TCP.
//   - All nodes restart, perhaps with new addresses: they find each other by the DNS names of the seeds.
//   - A node has a different key, cluster or version: Join returns errWrongKey, errWrongCluster or
//     errIncompatible. Its packets are dropped, and logged at a limited rate.
//   - A data dir was copied, and two processes use the same node id: the newest boot counts, and
//     Member.Conflict is set.
//   - A node leaves, and another node misses the message: the other node sees it as dead, not as left.
//
// # How it is tested
//
// With simulated networks (internal/test/simtest/simnet) in testing/synctest bubbles, and over real
// loopback sockets.
package gossip
