// Package nettest tests the network of containers on real nodes. It has only tests.
//
// Each test runs in a process with a network namespace of its own. There it builds a site: a bridge, and one more namespace
// for each node's machine. The test's own namespace is the visitor, which is the gateway of the machines and forwards nothing.
//
// Most containers run the test binary as a server, the witness. The clients are goroutines of the test, which open their
// sockets in the network of a container or a machine, and look up names at the container's name server.
//
// The tests need root, and the kernel's WireGuard or wireguard-go. "make test" runs one short test. The others run only with
// SELFWARE_NETWORK=1, which "make test-network" sets.
package nettest
