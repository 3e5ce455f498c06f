// Package memlock keeps the memory of a process in RAM, so that the process can run while its disks
// hang. The keeper and the watcher use it, because they must kill processes in time. So does the guard of mirrors.
//
// The code and data of the binary are read in and locked. Heap and stacks are locked page by page as
// they are first used, so the address space that Go only reserves takes no memory. Locks are not
// inherited by children, and they end at an exec.
//
// The watcher calls Lock in an init function that must run early, so this package imports as little
// as package watcher does.
//
// # Faults and their outcome
//
//   - The process lacks CAP_IPC_LOCK: it may lock as much as its hard RLIMIT_MEMLOCK allows. Only the
//     mappings that exist are locked then, so the limit never makes an allocation fail.
//   - The binary does not fit into that limit: nothing is locked, and Lock returns an error.
//   - The kernel splits a large folio of the binary's page cache: it unmaps those pages despite the lock, and may
//     then evict them. Lock or RelockFiles brings them back, for all processes that run this binary.
//
// # How it is tested
//
// A process locks under a limit and then allocates beyond it. The tests of package keeper read /proc for
// real keepers and watchers, with and without the capability.
package memlock
