// Package portfilter closes ports of a machine to containers and to all other machines, except the programs of the cluster's nodes.
//
// Each node has an nftables table of its own, such as selfware_ports_4711, while it has ports to close or containers to mark.
// Package nftable explains why that table survives agents and reloads of the firewall, and ends with the keeper. Package
// internal/relay/control chooses the ports, and the runner waits for them before it starts a child.
//
// A container leaves its node with the node's address, so only that node knows that a packet is a container's. It marks the packet
// (mark.go), and the port's node drops it. No node has to learn the ports of another node. So a port is closed to all containers
// before its program starts, also without a leader, and a restart causes no message. Package uplink marks the node's own
// containers, and this package marks those of other engines.
//
// # Guarantees
//
//   - A node without closed ports, and without containers to mark, has no table, socket or timer.
//   - Only [Filter.Run] talks to the kernel, so a slow transaction of another program never blocks the agent.
//   - Replies to the machine's own connections pass, whatever their port, and so does all traffic that the machine forwards.
//
// # Faults and their outcome
//
//   - The agent exits: the table stays as it is. The next agent only adds to it until it calls [Filter.Replace].
//   - The kernel refuses a change, or takes longer than five seconds: children start anyway, and [Filter.Notices] says why
//     their ports are open. The change is tried again.
package portfilter
