// Package leaseguard lets the agent and the watcher kill exclusive children without the keeper's help.
//
// The keeper creates a Table, which is memory that the three processes share. It has the deadline of the node's lease
// and a list of the exclusive processes. The keeper kills these processes at the deadline. The agent and the watcher
// each run Guard, which kills the processes that are still listed shortly after the deadline. The Table has no lock, so
// a process that is frozen or killed at any instruction cannot hold up the others.
//
// A Table never passes from one binary to another, so its layout needs no version. After an upgrade, the new keeper
// creates a new Table and starts a new watcher. Until then the previous watcher guards the previous Table. That deadline
// stays correct, because there is no agent to renew the lease meanwhile.
//
// The watcher calls Guard in an init function that must run early, so this package imports as little as package
// watcher does. That is why it reads /proc by itself, and does not use package leftover.
//
// # Guarantees
//
//   - A renewal that the agent records before the deadline counts at once, also while the keeper is frozen.
//   - A deadline that has passed is replaced only by the keeper, after it has killed all listed processes.
//   - A guard kills a process only if the deadline has passed after the guard found that process. So a slow guard
//     cannot kill a process of the next lease.
//   - A guard reads and writes only memory and kernel files, so it never waits for a disk.
//
// # Faults and their outcome
//
//   - The keeper is frozen during a fork: the process is listed before the fork, and is found by its cgroup or its mark.
//   - There is no cgroup, and a process has left its process group, lost its parent and changed its limit of file locks:
//     the process is not found.
//
// # How it is tested
//
// The tests of packages keeper and runner freeze and kill real keepers, agents and watchers.
package leaseguard
