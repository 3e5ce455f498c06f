// Package netns gives a container a network of its own.
//
// A sandbox is a user namespace, a network namespace, and one pasta process that connects the two to the machine.
// pasta turns the container's packets into ordinary sockets of the machine, so there is no bridge and no firewall rule.
// It carries only the connections that the container opens. The relay and the health checks connect from inside the
// namespace instead (see [Enter]), so they learn at once if the program does not listen.
//
// Containers reach other services at addresses from [ServiceRange], on which the relay listens.
//
// # Guarantees
//
//   - pasta never runs as root. The machine sees its sockets as those of layout.FirstID, which the API does not treat
//     as a local account.
//   - The machine's loopback addresses cannot be reached from inside.
//   - Only processes and open files hold the namespaces. Nothing is left of them when the node is killed.
//
// # Faults
//
//   - pasta exits: the container's outgoing connections break. A new pasta on the same namespaces restores the network.
//   - The machine has no default route: pasta does not start, and says so.
package netns
