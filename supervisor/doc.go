// Package supervisor keeps the goroutines of a program running, by the rules of OTP's supervisor.
//
// A component is a type with a method Run(ctx) error, or a ComponentFunc. It runs until ctx is done.
// If it returns, panics or ends with runtime.Goexit before that, it is started again:
//
//	sup, err := supervisor.New("shop").
//		AddChild("mail", supervisor.ComponentFunc(mail)).
//		AddChild("web", supervisor.ComponentFunc(web)).
//		Build()
//	...
//	err = sup.Run(ctx) // until ctx is done, or a component fails too often
//
// The first example is a whole program, and docs/library.md explains more of them.
//
//   - Restarts: the defaults are a wait of 1 s that doubles up to 60 s, and 5 restarts in 60 s. After
//     that the supervisor gives up: it stops all children and ends, or restarts as the child of
//     another one. See Builder.WithRestartPolicy, WithStrategy and Child.
//   - Log: slog.Default() is told of failures and restarts, and of components that do not stop. See
//     Builder.WithLogger. Builder.WithEvents is for metrics.
//   - Errors: errors.Is and errors.As find in the error of Run what the component returned that made
//     the supervisor give up, or its *PanicError, and what failed while components stopped.
//   - Stops: the last child is told first. A component has 10 s to return (Child.Grace), and WithGrace
//     gives it a context to clean up with. A goroutine cannot be killed, so Run waits for a component
//     that ignores its context, unless there is a Builder.WithStopTimeout.
//   - Supervisor.Start returns a Handle: wait until all are up (Ready), ask for the state of a child,
//     stop or restart it.
//   - Types with a method Serve, functions without a context, and actors of oklog/run are components
//     too: AddService, OfFunc, OfActor.
//
// # Promises to components
//
//   - At most one goroutine per child runs its component, whatever happens. A component that ignores
//     its context for longer than its grace is logged (EventStuck) and counts as killed: nobody waits
//     for it to stop, but its own next life starts only when it has returned. In one_for_all and
//     rest_for_one supervisors, siblings that start after it wait until that next life is up;
//     Handle.Children and Handle.Why name whom they wait for. Children that run already, and those of
//     one_for_one supervisors, are not affected.
//   - A panic and a runtime.Goexit are crashes of that child; the log has the stack. So is an error
//     whose Error method panics, such as a nil pointer that was returned as an error. The goroutine
//     that owns the tree runs no code of a component.
//   - A child is told to stop if its heartbeat is late, or if somebody reports that it crashed or
//     exited (Handle.Send). It has ended for that reason once it has returned.
//   - Of what the tree orders at the same time, stops come first, the last child first; then the
//     starts, the first child first.
//   - When Handle.Wait returns without a WithStopTimeout, every component has returned, and no
//     goroutine is left.
//   - The supervisor waits neither for its logger nor for the channel of WithLog. What does not fit is
//     dropped and counted. Functions of WithEvents get every entry.
//
// # The core
//
// The rest of this text, and most types here, are about what the supervisor of a cluster has in
// common with that of goroutines. The package decides what happens when a child of a tree starts,
// ends or loses its node. Package tree explains the words: life, batch, window, charge.
//
// The core is pure. A Tree has no locks, only Step changes it, and time comes from nowhere but
// the Stamp of an input. So all replicas that apply the same log have the same tree. The files
// local*.go use the same Tree to supervise goroutines.
//
// # What follows from an event
//
//  1. If its epoch is not that of the child's present life, the event is stale and changes
//     nothing.
//  2. If the end was ordered, it is no failure.
//  3. If the node lacks the program, the child goes to another node. Nothing is charged.
//  4. If the child, its exit rules or its restart type say so, the child is not restarted.
//  5. Otherwise the end is charged. Within the budget, the child restarts on the same node, or on
//     another one after move_after crashes in a row. The siblings that the strategy of the
//     supervisor names restart with it.
//  6. Beyond the budget, the supervisor gives up: it stops all its children, and fails as a child
//     of its own supervisor. If the root gives up, the tree has failed and everything is stopped.
//     A child may have a rule against that (ChildSpec.OnExhausted).
//
// # Where to read on
//
// Each subject is explained at the head of its file:
//
//   - life.go, blocked.go: how a group stops and starts in order, over many machines
//   - nodeloss.go: lost nodes, leases and exclusive children
//   - alone.go: restarts by a disconnected node, and why no window is exceeded
//   - after.go: trees that come after other trees
//   - instances.go, nodes.go, scale.go: replicas, each_node and pools
//   - lacks.go: children that a node cannot start
//   - job*.go: workers that run by a schedule
//   - exhausted.go: children that cannot be kept running
//   - significant.go: supervisors that end when their work is done
//   - verdict.go: exit requests and exit rules
//   - rollout.go: rolling updates
//   - pause.go, pause_node.go: pauses
//   - history.go, fold.go: the decisions that a child remembers
//   - digest.go, copy.go: what checksums and snapshots need
//   - local.go: supervision of goroutines in one process
//
// # Guarantees
//
//   - There is one decision per stamp on what becomes of a child; the end of its old life or its
//     escalation may be a decision beside it. Epochs only grow (P1).
//   - No restart window is exceeded, restarts by disconnected nodes included: the failure that
//     would exceed it escalates (P3, P10). Nothing else escalates, except for a failure that is
//     fatal, which charges nothing.
//   - One event leads to at most one decision (P7): repeats are ErrStale.
//   - What an operator stopped stays stopped (P11), even if its group restarts.
//   - An exclusive life is followed by another only when it is known to be over (P13).
//   - State and FromState lose nothing: a restored tree answers every input as the original would
//     (P8).
//   - The cost of an input is that of the children it touches, times the depth of the tree. Only
//     supervisors that order their children look at all siblings for a change.
//
// # Failures
//
//   - A report gets lost: the life keeps its phase until the inventory of the node, or its loss,
//     says otherwise. Nothing is decided twice.
//   - A node is lost: nothing is charged, each supervisor acts once, and lives that were ending
//     there have ended.
//   - A disconnected node never reports because its agent was killed: the children have smaller
//     budgets for one period.
//   - An agent is restarted: its children restart on the same node, and nothing is charged.
//   - The leader is lost during a rollout: cluster time stands still, then the next leader
//     continues. If a child fails during its update on a disconnected node, the node restarts it,
//     and the rollout fails when the node reports that.
//   - Bad input: ErrUnknown, ErrStale or ErrRefused, and the tree is unchanged.
//
// # Differences from OTP
//
// As in OTP: windows slide and include their boundary; a group restart is charged once, a failed
// start is charged again; children start in order and stop in reverse order; a finished transient
// child comes back in a group restart, a temporary one does not; significant children and
// auto_shutdown; a supervisor over its budget ends with reason shutdown, so a transient one is not
// restarted; a restarted supervisor has empty windows.
//
// Different on purpose: each child has its own window, unless the scope of the policy is
// supervisor; there is a back-off; times are finer than seconds; what an operator stopped stays
// stopped in a group restart; the children of a one_for_one supervisor do not wait for each other.
//
// # Tests
//
// The scripts in testdata are the specification. Property tests run random trees and inputs
// against a naive reference, and compare every restored copy. Package internal/test/otp compares with
// OTP's supervisor.erl itself; docs/otp.md lists the differences. Package internal/test/explore visits
// every state of small trees and their nodes. Random trees of goroutines run in testing/synctest,
// beside a second tree that says what was ordered; docs/library.md compares with suture.
package supervisor
