// Package uplink connects a node's router, which is a network namespace, to the machine. It is the only package that
// changes the machine's interfaces and forwarding settings, and the firewalls of other programs.
//
// Each node has a veth pair with a /30 from 198.19.0.0/17, and an nftables table that masquerades it. The table ends with
// its socket (see package nftable), so an uplink is in use exactly as long as its table exists. The table also marks the
// containers' packets, so that other nodes keep them from their closed ports (see package portfilter).
//
// The nodes of one network namespace share the rest, and the last node to leave undoes it:
//
//   - Forwarding is on for each interface, because replies may arrive on any of them. ip_forward is left alone. Every
//     node's table drops what others send through the interfaces on which a node has turned forwarding on.
//   - An iptables firewall gets three rules, and firewalld gets the uplinks in its zone "trusted". A table cannot
//     accept what another table drops.
//   - If the cluster asks for it, a further rule for each uplink sends its new connections through DOCKER-USER.
//
// A file in /run records these shared changes before they are made, and its lock makes the nodes take turns.
//
// An [Opening] opens the same firewalls for the tunnel of mirrored volumes. [AddOutsideRoute] gives the machine
// the address from which programs receive the clients of other machines.
//
// # Faults and their outcome
//
// The agent is killed: the keeper holds the socket, so nothing changes, and the next agent calls [Adopt]. The keeper is
// killed: the kernel removes the table, and the watcher, the systemd unit or the next node undoes the rest. A firewall
// is reloaded, an interface appears, or another program changes ip_forward: [Uplink.Restore] adapts.
//
// # How it is tested
//
// Each test builds a machine, its neighbours and its routers from new network namespaces, and sends packets through
// them. "make test-all" adds the real ufw and firewalld.
package uplink
