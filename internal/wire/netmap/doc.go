// Package netmap describes the network of a cluster's containers: which addresses there are, which instance has which
// address, and where a name leads. It does no I/O.
//
// Only the range of addresses and each node's block are in the log. Everything else is a hint. Each node sends the leader
// a [Report] about its containers, and the leader sends [News] to the nodes that run the same trees. A node turns what it
// knows into a [Directory], from which the relay answers queries for names, and the router forwards packets.
//
// # Faults
//
//   - The leader changes: a node keeps what it knows about another node until the new leader has heard from that node.
//   - A node is unreachable, but not lost: it stays a peer, and names prefer the instances of other nodes.
//   - A node is lost: it is missing from [Mesh.Blocks], so its instances have no names and it is no peer any more.
//     A node with kept runs stays, and the other nodes use these runs for as long as they reach it.
//   - A hint is old: a packet goes to an address that nobody has. Addresses are given out in rotation for that reason.
package netmap
