// Package bench measures a cluster of three real node processes on loopback addresses. Next to
// each figure it shows a baseline, called the floor: what the same primitives (fork and exec,
// hashicorp/raft on bolt, memberlist) cost without our code, on the same machine, in the same
// run, alternating with ours. On a shared machine absolute times mean little; the ratio to the
// floor does.
//
// # What it starts
//
//   - ours: three processes `selfware-node run`, each with its own data dir in a temporary
//     folder, on 127.0.91.1 to .3 with the default ports (or the next free block).
//   - the bare cluster: three processes with only raft and memberlist, with the same timeouts,
//     on the block after that.
//   - the bare supervisor: a process that forks, waits with wait4(-1) and forks again, with or
//     without one durable write to the bare cluster before that.
//   - for the rows about ports: a small server as a child, and HAProxy and systemd-socket-proxyd
//     in front of it, where they are installed.
//
// Our nodes and the bare supervisor run the same child: a program of about 350 bytes that first
// reads CLOCK_MONOTONIC and sends it to the benchmark as a datagram. So a figure covers
// supervision and exec, but no start of a runtime.
//
// # Guarantees
//
// Every row ends within a time limit, or with an error that says what did not happen. However
// Run ends, even by a signal, all processes that it started are dead and its temporary folder
// is gone. If the benchmark itself is killed with SIGKILL, its processes die with it
// (parent-death signal); only the temporary folder stays.
//
// # Statistics
//
// The median is the middle sample. p99 is the smallest sample that 99 of 100 do not exceed; of
// fewer than 100 samples it is the largest. Goals for a ratio are checked with medians, goals
// for a time with the worst sample or p99, as each says.
//
// The rows test themselves: they fail if a child does not come back. Separate tests cover the
// statistics, the goals, the tables, real child and supervisor processes, and that nothing is
// left behind if a run is interrupted.
package bench
