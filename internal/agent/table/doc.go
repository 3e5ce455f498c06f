// Package table runs the functions of a program on the node that is embedded in it, each in its own
// goroutine. It does for functions what package runner does for processes, and the agent and the cluster
// see no difference.
//
// # Guarantees
//
//   - On this node, at most one call is in progress for each child: the next run waits until the
//     previous function has returned. A goroutine cannot be killed, so the end of a run is reported only
//     when its function has returned, however long that takes.
//   - Each accepted Start leads to exactly one Exited or Failed event, after Spawned and Up. A panic and
//     runtime.Goexit count as crashes (Failed). The node's log has the stack trace, and the event has
//     the source line.
//   - The context of an exclusive function is canceled before the agent's lease expires. If the function
//     has not returned by the deadline that was last passed to Hold, the table calls Fatal. Fatal must
//     exit the process, since nothing else can stop the function. No exclusive function starts before
//     the first Hold or after the deadline. The deadline is enforced even after Run has returned.
//   - A run waits up to 10 s for its function to be registered, because a program that restarts may get
//     its children before it has registered everything.
//
// # Faults
//
//   - A function ignores its context for longer than its grace period: the log reports it as stuck every
//     ten seconds, and Notices lists it. The child keeps its state until the function returns.
//   - The whole program is frozen, including its functions (debugger, SIGSTOP, frozen machine). If it
//     resumes after its lease has expired, Fatal is called as soon as the Go runtime runs a timer, but a
//     function may act before that. Only a resource that compares fencing tokens is safe from this (see
//     package fence).
//   - The program is killed or calls os.Exit: its functions are gone, like the children of a node whose
//     keeper was killed.
//   - The program starves its own timers for longer than decide.Times.Kill (all CPUs are busy with code
//     that cannot be preempted, or the machine swaps): this breaks the guarantee for exclusive children.
//     Unlike a keeper, the lease timer does not run in a separate process.
package table
