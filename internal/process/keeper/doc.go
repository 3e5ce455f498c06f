// Package keeper is the parent process of a node. It forks the agent, which is all the rest of the node,
// and the children that the agent asks for. The keeper outlives the agent, so the children keep running
// when an agent crashes or is upgraded. It is like containerd's shim, except that one keeper serves all
// children.
//
// The keeper knows nothing about trees. An agent tells it what to fork, what to signal, and until when
// exclusive children may run.
//
// # Guarantees
//
//   - Children survive their agent, however it exits, and an upgrade of the keeper. They lose no output,
//     since the keeper has a copy of each pipe. The next agent gets these copies, a note about each
//     child, and each exit until it confirms that exit. Only the commands of exec are killed with their agent.
//   - Nothing outlives the keeper. When the keeper is killed, the kernel kills the children. The
//     parent-death signal belongs to the thread that forked, so the main thread forks them all. The agent
//     kills the exclusive children and then itself. The watcher (watch.go) kills everything else, within
//     about 50 ms.
//   - Exclusive children are killed at the last deadline that the agent has set, as long as one of
//     agent, keeper and watcher runs. See processTable and leases.go.
//   - A fork costs the same however many children there are: it does not copy their pipes (files.go).
//   - No process is signalled after it was reaped, so no other process that reuses its pid can be hit.
//   - Only one keeper uses a data dir. It kills the processes that an earlier keeper left behind
//     (package leftover), but only once an agent has bound the ports of the node.
//   - The keeper adopts and reaps orphans. A child has ended when all of its processes have exited: see
//     family.go.
//   - The limits of a child apply before its program runs. Otherwise the agent learns which limits are
//     not enforced (limits.go).
//   - A child that was frozen for a backup is thawed at its deadline, or as soon as its agent is gone (freeze.go).
//   - The keeper notifies systemd when the node runs and when it stops (sd_notify(3)), because systemd
//     listens only to the main process.
//
// # Faults and their outcome
//
//   - The agent crashes, is killed, or exits with a code other than 0: the children keep running, and
//     the keeper starts another agent after 0.1 to 5 seconds. With code 0 the node stops.
//   - The agent hangs: the children keep running, exclusive children until their deadline. The keeper
//     kills the agent when it has missed its checks, and starts another (checks.go).
//   - The keeper is killed: everything that it has started dies. If the watcher is killed at the same
//     moment, processes that the parent-death signal does not reach are killed at the next start. Those
//     are processes behind a shell, daemons, and programs that have changed their user. The agent
//     still kills those of exclusive children at once.
//   - The keeper is suspended: nothing is forked, signalled or reaped. Exclusive children keep running
//     while the agent renews the lease, and the agent and the watcher each kill them when it expires. So
//     "at most one run" assumes that one of the three is scheduled within decide.Times.Kill.
//   - A child starts processes that leave its process group: they are killed with the child. Without a
//     writable cgroup v2 tree, orphans that also drop their mark (leftover.Family) are killed only when
//     the keeper exits.
//   - SIGTERM or SIGINT: the agent stops its children as their specs say. If there is no agent, or it
//     stops no child within 5 s, the keeper stops them. See stop.go.
//   - Memory runs out: the kernel kills children rather than the keeper or the agent, and their exits
//     give the reason (oom.go).
//   - The children overload the machine: the keeper and the agent have precedence, if the node may raise
//     their priority (package priority) or has cgroup controllers (protect.go).
//   - The disk hangs: forks wait for it, since they are recorded on disk. Signals, reaping and deadlines
//     do not wait, because the keeper and the watcher lock their memory (memory.go). If the kernel
//     refuses to lock it, the keeper logs a warning and continues. A kill can also wait for pages that the
//     kernel has just evicted despite the lock (package memlock).
//   - A file system hangs during exec: all forks and upgrades wait, and so does garbage collection.
//
// For upgrades, see upgrade.go and releases.go. For children that run in containers, see container.go.
//
// # How it is tested
//
// With real processes: agents and keepers are killed, suspended and upgraded, and the children must keep
// their pids, start times and connections. All tests of package runner use a keeper too.
package keeper
