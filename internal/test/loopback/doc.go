// Package loopback gives a test loopback addresses and ports that no other test uses at the same time.
//
// A reservation is a listening socket in the abstract namespace of Unix sockets. Like the loopback
// addresses themselves, it belongs to the network namespace, so it holds across packages, checkouts
// and users. The kernel releases it when the process dies, and no file is left behind.
package loopback
