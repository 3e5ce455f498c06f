// Package mesh connects the routers of a cluster's nodes with WireGuard.
//
// It uses the kernel's WireGuard. Where that is missing, it runs the program wireguard-go, as wg-quick does. Either way the
// interface is created on the machine and then moved into the router, so that its UDP socket stays on the machine.
//
// # Guarantees
//
//   - A peer may send only from its own block.
//   - The interface outlives the agent, and the next agent takes it over without a pause.
//
// # Faults
//
//   - wireguard-go exits: [Mesh.Apply] starts it again.
//   - The UDP port is taken, as by another node on the machine: the mesh uses a free port, which peers learn from the leader.
//   - The UDP port is closed: [Mesh.Ping] names the peers from which nothing arrives.
package mesh
