// Package runner runs the processes of one node: it starts them, checks their health, stops them, and
// reports what happens to them as events. It knows nothing about trees or other nodes, and never
// decides whether to restart a process. The caller decides that, and identifies each process by a key.
//
// The runner does not fork. It asks the keeper (package keeper), which is the parent of all children
// and outlives this process. With each child the keeper stores a note, from which the next runner
// takes the child over.
//
// To read the code, begin with proc.go, which has the state of one process, and start.go, which has
// the steps of a start.
//
// # Guarantees
//
//   - Each Start that is accepted ends with exactly one Exited or Failed event. Spawned and Up come
//     before that event, if they come at all. No event is lost while Run runs.
//   - A child consists of its first process and all descendants. Its exit is reported when they are all
//     gone.
//   - Children outlive the runner, unless the context of Run ends: see New.
//   - Exclusive children never outlive the deadline set by Hold, whatever happens to this process.
//   - An idle child costs no goroutine and no thread, only two file descriptors here and two in the
//     keeper. A liveness check or WatchFiles costs a goroutine. A NOTIFY_SOCKET costs one more descriptor
//     on each side.
//
// # Faults and their outcome
//
//   - The program, its folder, user, env_file or interpreter is missing, or pids, descriptors or
//     memory have run out: the event is Failed, and Err says what is wrong. If another node may have what
//     is missing, Unfit is set, and Found follows when it appears on this node (recheck.go).
//   - The shipped files or a volume of a child are not there yet: its start waits, Live says what for, and
//     the others go on. Two children never have the same volume at a time (folders.go).
//   - The program runs from an image, and the node lacks runc or cannot create its network: the event is
//     Failed, with Unfit (container.go, container_network.go).
//   - The program goes into the background: it is killed, since it would be in the way of the next
//     start. The last event says how to keep it in the foreground (background.go).
//   - The startup check (Probe) does not pass within its StartTimeout: the child is killed, and Failed
//     has the last result of the check.
//   - A hook fails or takes too long: see Hooks. A hook runs once, even if the runner is replaced
//     meanwhile (hook_adopt.go).
//   - A liveness check fails: the child is stopped, and Exited has the reason in Unwell. If the child's
//     WATCHDOG_PID may be the cause, Silent comes first (watchdog.go).
//   - The stop signal is ignored: SIGKILL follows after the grace period. If that has no effect, because
//     the process sleeps in the kernel, the runner logs a warning every ten seconds until it exits.
//   - A file of a child is a pipe, a device, or a link that the child's user has made to a file that only
//     root may read: the file is not opened (paths.go, readfile.go).
//   - A file system hangs while the files of a child are read: that start waits, and the others go on
//     (inspect.go). If it begins to hang only at the exec, all starts wait, since one thread forks.
//   - This process is killed or hangs: the children keep running. They block when their pipes are full,
//     until the next runner reads the pipes.
//   - The keeper is frozen: this process kills exclusive children at their deadline (lease.go).
//   - The keeper is killed: this process kills the exclusive children and then itself, and the keeper's
//     watcher kills all others. If the watcher was killed too, New kills what is left.
//
// # How it is tested
//
// With real processes. Tests wait for events, never for a fixed time. Some kill agents and keepers with
// SIGKILL, or run the keeper as process 1 of a pid namespace.
package runner
