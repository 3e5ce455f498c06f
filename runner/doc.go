// Package runner runs the processes of one node: it starts them, checks them, stops them, and
// reports by events what became of them. It knows nothing of trees or of other nodes, and never
// decides whether something is started again. Its caller does, and names each process by a key.
//
// It does not fork itself. The keeper does (package keeper), which is the parent of all children
// and outlives this process. The next runner takes the children over.
//
// # Guarantees
//
//   - Each Start that is accepted ends with exactly one Exited or Failed. Spawned and Up come
//     before it, if at all. No event is lost while Run runs.
//   - A child is all processes that descend from its first one. Its end is reported when they are gone.
//   - Children outlive the runner, unless ctx of Run ends: see New.
//   - Exclusive children never outlive the moment that Hold names, whatever becomes of this
//     process.
//   - An idle child costs no goroutine and no thread: two file descriptors here, and two in the
//     keeper. A liveness check or WatchFiles cost a goroutine, a NOTIFY_SOCKET one more descriptor on each side.
//
// # Faults and their outcome
//
//   - The program, its folder, user, env_file or interpreter is missing, or pids, descriptors or
//     memory have run out: Failed, and Err says what is wrong. If another node may have what is
//     missing, it is Unfit, and Found follows when it is there (recheck.go).
//   - The program goes into the background: it is killed, since the next start would find it in its
//     place, and the last event says how it stays in the foreground (background.go).
//   - The probe does not pass in its StartTimeout: the child is killed, and Failed has the last
//     answer.
//   - A hook fails, or takes too long: see Hooks. It runs once, also if runners change (hook_adopt.go).
//   - A liveness check fails: the child is stopped, and its Exited has the reason in Unwell. If its
//     WATCHDOG_PID may be the cause, Silent comes first (watchdog.go).
//   - The stop signal is ignored: SIGKILL follows after the grace. If that has no effect, because
//     the process sleeps in the kernel, the runner warns every ten seconds until it ends.
//   - A file of a child is a pipe or a device, or a link that its user has made to a file that only
//     root may read: it is not opened (paths.go, readfile.go).
//   - A file system hangs while the files of a child are read: that start waits, and the others go on
//     (inspect.go). If it begins to hang only at the exec, all starts wait, since one thread forks.
//   - This process is killed, or hangs: the children go on. They block when their pipes are full,
//     until the next runner reads them.
//   - The keeper is killed: this process and all children are killed. If its watcher was killed too,
//     New kills what is left.
//
// # How it is tested
//
// With real processes. Tests wait for events, never for time. Some kill agents and keepers with
// SIGKILL, or run the keeper as process 1 of a pid namespace. SplitCommand is compared with a
// shell.
package runner
