// Package leftover finds and kills processes that an earlier keeper has started and left behind.
// For that, a keeper records the processes that it starts, in a file of its data dir.
//
// # Guarantees
//
//   - Only one keeper uses a data dir: Open takes a lock. The lock lasts as long as the process, even
//     across an exec.
//   - No unrelated process is killed: a pid alone never proves anything. See previousKeeper.ownsProcess.
//   - Nothing is killed before Sweep. Until then, the data dir may turn out to be a copy of a data dir
//     that is in use.
//
// # Faults and their outcome
//
//   - The record cannot be written, or is incomplete: a warning is logged. Processes are still found by
//     their limit (see Record.Mark), environment and cgroup.
//   - Processes do not exit after SIGKILL: Sweep waits for five seconds, then warns and continues.
//   - A process has left its group, cleared its environment and changed its limits, and there is no
//     cgroup: the process is not found.
//
// # How it is tested
//
// With real processes, and with records that name unrelated processes.
package leftover
