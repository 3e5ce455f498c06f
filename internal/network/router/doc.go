// Package router is the network namespace that connects the containers of one node.
//
//	container ─veth─ router ─uplink─ machine
//	                   └─ mesh ─ other nodes
//
// Each container has a veth pair and one address. There is no bridge, so the kernel's reverse path filter drops packets
// with a forged source. The rules never change (rules.go); a [Tables] value fills the sets to which they refer. Packages
// uplink and mesh add the other two interfaces.
//
// # Guarantees
//
//   - A new connection reaches a container only from its own tree, or from a socket of the relay (P27).
//   - No packet passes between two containers that share no network, or from a container with only internal networks to the
//     uplink (P42).
//   - An exclusive container gets new connections only from the relay, which checks the lease (P19).
//   - A packet for the cluster's range never leaves through the uplink, even while there is no mesh.
//   - A change of the sets is atomic.
package router
