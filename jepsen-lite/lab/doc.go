// Package lab runs a cluster of real processes of the release binary for jepsen-lite, and provides the
// means to inject faults into it. It knows nothing about workloads and checks nothing.
//
// There are three back-ends: network namespaces joined by a userspace switch (netns), plain processes on
// loopback addresses (loopback), and the project's docker-compose file (compose). [Lab.Can] says which
// faults a back-end supports. A nemesis that needs more is not run on it.
//
// # Guarantees
//
//   - Network faults do not affect requests through [Node.HTTP], which use the unix
//     socket in the data dir. A missing response is therefore caused by the node.
//   - The folder of [Lab.Witness] is shared between the tester and all nodes. Network
//     faults do not affect a unix socket in it.
//   - Processes are found in /proc as descendants of the process that the lab
//     started. A pid is never trusted without its start time.
//   - Nodes change their address, are copied and are recovered as the manual says,
//     through their settings and commands ([Machines]).
//   - Close stops everything that the lab started and removes everything that it
//     created, even while faults are active. It may be called at any time, and twice.
//   - A fault that could not be injected is always reported as an error.
package lab
