// Package core decides what happens when a child of a tree starts, ends or loses its node. A cluster (package fsm)
// and a supervisor of goroutines (package supervisor) both use it. It is not for users' programs, and may change in any
// release. Package tree defines the terms: life, batch, restart window, cluster time.
//
// The core is pure. A Tree has no locks, only Step changes it, and its only source of time is the Stamp
// of an input. So all replicas that apply the same log have the same tree.
//
// # What follows from an event
//
//  1. If the epoch of the event is not the epoch of the child's current life, the event is stale and
//     changes nothing.
//  2. If the child was ordered to stop, its end is not a failure.
//  3. If the node lacks the program, the child goes to another node. This does not count as a restart.
//  4. If the child's exit request, its exit rules or its restart type say so, the child is not
//     restarted.
//  5. Otherwise the restart counts against the restart limit. Within the limit, the child restarts on
//     the same node, or on another node after move_after crashes in a row. The strategy of the
//     supervisor says which siblings restart with it.
//  6. Beyond the limit, the supervisor gives up: it stops all its children, and fails as a child of its
//     own supervisor. If the root gives up, the tree has failed and everything is stopped.
//     ChildSpec.OnExhausted can change this for a child.
//
// # The layers of a Tree
//
// A Tree passes each input down through six layers, and answers questions from their state. Each layer can use only those below
// it in this table. parts.go says what each one owns.
//
//	inputs       events, lost nodes, pauses, and the commands of operators and of the Go library
//	updater      new specs and instances; updates and rollbacks; whose turn it is
//	supervision  lives and jobs, their orders, strategies, restart limits and escalation
//	deploys      revisions, the rollout, migrations and pools; what a deploy waits for, and whose failure counts
//	bookkeeping  indexes of lives, reservations, retries and plans; other trees and starts_after
//	basics       the time, the level, the spec, the nodes, and what a step has changed
//
// # Where to read on
//
// Each subject is explained at the top of its file:
//
//   - life.go, orders.go, blocked.go: how a group stops and starts in order, across many machines
//   - stop_order.go: how the workers of one stop or delete wait for their clients
//   - unhealthy.go: workers that their node is stopping for a failed liveness check
//   - nodeloss.go: lost nodes, leases and exclusive children
//   - kept.go: lives that outlast the loss of their node
//   - disconnected.go: restarts by a disconnected node, and why no restart limit is exceeded
//   - after.go: trees that come after other trees
//   - instances.go, nodes.go, scale.go: replicas, each_node and pools
//   - prerequisites.go: children that a node cannot start
//   - job*.go: workers that run on a schedule
//   - exhausted.go, retry.go: children that cannot be kept running
//   - significant.go: supervisors that end when their work is done
//   - exit_rules.go: exit requests and exit rules
//   - rollout.go, canary.go, revisions.go: rolling updates
//   - kept_code.go, code_records.go, downgrades.go: rollbacks of workers that may have converted their volumes
//   - planned.go, drain.go: rolling restarts, and moves off a node that still runs
//   - volumes.go: workers that move only with their data
//   - admission.go, turns.go, extra.go: when a worker may be taken out of service for one of these
//   - stand_ins.go: extra instances for children whose node is suspect
//   - trial.go: failures that never escalate
//   - pause.go, pause_node.go: pauses
//   - history.go, fold.go: the decisions that are stored for a child
//   - digest.go, copy.go: support for checksums and snapshots
//   - library*.go: what a supervisor of goroutines needs
//   - old_rules*.go: what earlier releases did differently
//
// # Guarantees
//
//   - For each stamp there is one decision on what becomes of a child. The end of its old life, or its
//     escalation, may be a separate decision. Epochs only grow (P1).
//   - No restart limit is exceeded, even with restarts by disconnected nodes: the failure that would
//     exceed it escalates (P3, P10). The only other failure that escalates is a fatal one, which does
//     not count as a restart. A lost node or a change that is being rolled out only delays a restart.
//   - One event leads to at most one decision (P7): a repeated event gets ErrStale.
//   - A child that an operator stopped stays stopped (P11), even if its group restarts.
//   - The next life of an exclusive child starts only when the previous life is known to be over (P13).
//   - State and FromState lose nothing: a restored tree handles every input as the original would (P8).
//   - The cost of an input is proportional to the number of children that it affects, times the depth of
//     the tree. Only supervisors that order their children look at all siblings of a changed child.
//
// # Failures
//
//   - A report gets lost: the life keeps its phase until the node's inventory, or the loss of the node,
//     corrects it. Nothing is decided twice.
//   - A node is suspect: no life ends, but no planned operation relies on its workers.
//   - A node is lost: no restart is counted, each supervisor acts once, and lives that were stopping
//     there count as ended.
//   - A disconnected node never reports because its agent was killed: the children have lower restart
//     limits for one period.
//   - An agent is restarted: its children restart on the same node, and no restart is counted.
//   - The leader is lost during a rollout: cluster time stands still, then the next leader continues. If
//     a child fails during its update on a disconnected node, the node restarts it, and the rollout
//     fails when the node reports the restart.
//   - An input is invalid: Step returns ErrUnknown, ErrStale or ErrRefused, and the tree is unchanged.
//
// # Differences from OTP
//
// These rules are the same as in OTP:
//
//   - Restart windows slide and include their boundary.
//   - A group restart counts as one restart. A failed start counts as another.
//   - Children start in order and stop in reverse order.
//   - A finished transient child starts again in a group restart. A temporary child does not.
//   - Significant children and auto_shutdown work in the same way.
//   - A supervisor that exceeds its restart limit ends with reason shutdown, so a transient supervisor
//     is not restarted.
//   - A restarted supervisor has empty restart windows.
//
// These rules differ on purpose:
//
//   - Each child has its own restart window, unless the scope of the policy is supervisor.
//   - There is a back-off, and times are finer than seconds.
//   - A child that an operator stopped stays stopped in a group restart.
//   - The children of a one_for_one supervisor do not wait for each other.
//
// # Tests
//
// The scripts in testdata are the specification. Property tests run random trees and inputs against a
// naive reference implementation, and compare every restored copy with the original. Package
// internal/test/otp compares the behaviour with OTP's own supervisor.erl; docs/internals/otp.md lists the
// differences. Package internal/test/explore visits every state of small trees and their nodes.
package core
