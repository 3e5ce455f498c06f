// Package tunnel encrypts the connections of mirrored volumes with the kernel's WireGuard, because DRBD 8.4 has no
// encryption of its own.
//
// The interface is on the machine itself, and has nothing to do with the network of containers. Its key is a file of its
// own. So it outlives the agent and the keeper, and a rotation of the cluster's keys does not interrupt it. No process
// is part of the path of a write.
package tunnel
