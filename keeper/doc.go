// Package keeper is the parent process of a node. It forks the agent, which is all the rest of the
// node, and the children that the agent asks for, and it outlives the agent. So an agent can crash,
// or be upgraded, while the children go on. It is a shim, as containerd has one, but one for all
// children.
//
// The keeper knows nothing of trees. An agent tells it what to fork, what to signal, and until when
// exclusive children may run.
//
// # Guarantees
//
//   - Children survive their agent, however it ends, and an upgrade of the keeper. They lose no
//     output, since the keeper has a copy of each pipe. The next agent gets these copies, a note
//     about each child, and each exit until it confirms it.
//   - Nothing outlives the keeper. When it is killed, the kernel kills agent and children: the death
//     signal belongs to the thread that forked, so the main thread forks them all. The watcher
//     (watch.go) kills all else that they have started, within some 50 ms.
//   - Exclusive children are killed at the moment that the agent named last, whatever the agent
//     does. See procs.
//   - A fork costs the same however many children there are: it does not copy their pipes (files.go).
//   - No process is signalled after it was reaped, so nobody else with its pid can be hit.
//   - Only one keeper uses a data dir. It kills what an earlier one left behind (package leftover),
//     but only once an agent has the ports of the node.
//   - It adopts and reaps orphans. A child has ended when all of its processes have: see family.go.
//   - The limits of a child hold before its program runs, or the agent is told which do not (limits.go).
//   - It tells systemd when the node runs and when it stops (sd_notify(3)). systemd listens only to
//     the main process.
//
// # Faults and their outcome
//
//   - The agent crashes, is killed, or exits with another code than 0: children go on, and the
//     keeper starts another agent after 0.1 to 5 seconds. With code 0 the node ends.
//   - The agent hangs: children go on, exclusive ones until their moment. The keeper waits for the
//     agent.
//   - The keeper is killed: all that it has started dies. If the watcher is killed in the same
//     moment, processes that the death signal does not reach die at the next start: those behind a
//     shell, daemons, and programs that have changed their user.
//   - The keeper is stopped: nothing is forked, signalled or reaped. The agent kills exclusive
//     children in its place (Hold of package runner). If the agent is stopped as well, they run on
//     until one of both goes on. That is the assumption under "at most one run": one of them is
//     scheduled within decide.Times.Kill.
//   - A child starts processes that leave its process group: they end with the child. Without a
//     writable cgroup v2 tree, orphans that also drop their mark (leftover.Family) end with the keeper.
//   - SIGTERM or SIGINT: the agent stops its children as their specs say. If there is no agent, or
//     it stops none within 5 s, the keeper does it. See stop.go.
//   - Memory runs out: the kernel prefers children to keeper and agent, and their exits say why (oom.go).
//   - The disk hangs: forks wait for it, since they are recorded. Signals, reaping and deadlines do
//     not, because keeper and watcher lock their memory (memory.go). If the kernel refuses that, the
//     keeper logs a warning and goes on.
//   - A file system hangs at exec: all forks and upgrades wait, and so does garbage collection.
//
// For upgrades, see upgrade.go.
//
// # How it is tested
//
// With real processes: agents and keepers are killed, stopped and upgraded, and the children must
// keep their pids, start times and connections. All tests of package runner use a keeper too.
package keeper
