// Package nodenet is the network of one node's containers. It owns the router, its uplink and its mesh, and gives each
// container an address.
//
// The runner attaches and detaches containers. The relay's controller supplies a [Plan] with all that comes from the leader.
//
// # Guarantees
//
//   - A node without containers has no router, and changes nothing on its machine.
//   - The router's sets know a container before its program starts.
//   - A child keeps its address while it stays on the node and uses the same ports of other trees. Other addresses are used
//     in rotation.
//
// # Faults
//
//   - The agent exits: the keeper holds the router, so packets continue. The next agent changes nothing until it has a Plan.
//   - The keeper is killed: the kernel removes the router, and the watcher undoes the settings of the machine.
//   - Another node is lost: the TCP connections between its containers and the containers of this node are reset.
//   - A firewall is reloaded, or wireguard-go exits: the next check repairs that. [Status] has what it cannot repair.
package nodenet
