// Package nettest tests the network of containers on real nodes. It has only tests.
//
// Each test runs in a process with a network namespace of its own. There it builds a site: a bridge, and one more namespace
// for each node's machine. The test's own namespace is the visitor, which is the gateway of the machines and forwards nothing.
//
// Most containers run the test binary as a server, the witness. The clients are goroutines of the test, which open their
// sockets in the network of a container or a machine, and look up names at the container's name server.
//
// The tests check:
//
//   - P27, with random ports, sizes and orders of closing while agents are killed and upgraded, and with every pair that
//     must not reach each other, after restarts, moves and a flush of the firewall. SELFWARE_SEED chooses the transfers.
//   - P42, for separate networks on two nodes, and during an update and its rollback.
//   - P44, for two named pools on two nodes.
//   - P13 and P19 for an exclusive container, and that a container is no local account of the API.
//   - P18 while a node is unreachable, but not lost.
//   - Redis Sentinel, Alertmanager and Erlang. Each forms a cluster by names alone, and survives a killed node.
//   - A closed UDP port, a killed wireguard-go, and a rotation of the keys.
//   - Names after a move, "ready: listening", "forward" and "network: host".
//   - That only published ports are open to other machines, and which address their clients have.
//   - That no container reaches a closed port, on its own node or on another.
//   - 50 deploys beside a database, on disks that have the bytes or the inodes for four images.
//   - That nothing is left after 1,000 restarts, and after a node has stopped or was killed.
//
// The tests need root, and the kernel's WireGuard or wireguard-go. "make test-ci" runs two short tests. The others run only with
// SELFWARE_LAB=1, which "make test-network" sets.
package nettest
