// Package unplug makes a node on a loopback address as silent as a machine without power.
//
// To kill or suspend the node's processes is not enough, because the kernel would still reset or accept its connections. A node
// sends to other nodes only from its own address, so a firewall rule can drop all that it sends and receives.
//
// The caller must be root, have the program nft, and run in a network namespace of its own.
package unplug
