// Package gossip tells which nodes are alive. It wraps hashicorp/memberlist, and adds what that
// lacks for nodes that restart, move, or were cut off for long.
//
// What it tells is a hint. Only the raft leader declares a node lost.
//
// # Guarantees
//
//   - Every packet is encrypted and authenticated with the key, and bound to the cluster id.
//   - Of three nodes, the others see one that has crashed as dead within Timings.Detect.
//   - A node that is paused for less than 2 s (profile lan) is never seen as dead.
//   - When a partition has healed, all nodes see each other again after two rounds of Run, about 20
//     s.
//   - Members are limited: 256 that are not alive, with 512 bytes each to describe them.
//
// # Faults and their outcome
//
//   - A process or machine ends: the node is suspect, then dead. After a restart it is alive, with
//     a new boot id.
//   - Packets are lost, up to 10 %: nothing. Probes go through other nodes, and over TCP.
//   - All nodes restart, perhaps with other addresses: they find each other by the DNS names of the
//     seeds.
//   - Another key, cluster or version: Join returns ErrWrongKey, ErrWrongCluster or
//     ErrIncompatible. Packets of such nodes are dropped, and logged at a limited rate.
//   - A data dir was copied, and two processes use one node id: the newest boot counts, and
//     Member.Conflict is set.
//   - A node leaves, and some other misses the message: that one sees it as dead, not as left.
//
// # How it is tested
//
// With simulated networks (internal/test/simtest/simnet) in testing/synctest bubbles, and over real
// loopback sockets.
package gossip
