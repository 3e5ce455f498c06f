// Package breaker is a circuit breaker: it stops calls to something that keeps failing, and lets
// a few of them through later to see whether it has recovered.
//
// A Circuit is the pure state machine: Step takes an event and the time, and returns the next
// Circuit. It uses no clock, no lock and no randomness, so it can be part of a replicated state (package
// fsm has a Circuit for each node). A CircuitBreaker is a Circuit with a clock and a lock, for calls
// within one process.
//
//	Closed    every call may begin. FailureThreshold failures in a row open it.
//	Open      no call may begin, for ResetTimeout.
//	HalfOpen  HalfOpenMaxRequests calls may be under way at once, as trials.
//	          SuccessThreshold good ones close it, a bad one opens it again.
//
// The defaults are 5 failures, 3 successes, 30 s and 3 trials.
//
// # Guarantees
//
//   - Lost trials cannot keep a circuit half-open. Each trial ends when its call returns, panics or
//     calls runtime.Goexit, or when its context ends. At the latest it ends TrialTimeout after it began,
//     and then counts as a failure, even if its function never returns.
//   - An outcome counts once, and only in the state in which its call began: a call that began before
//     the circuit opened says nothing about the current situation.
//   - The state does not depend on how often it is read: a change that is due to a timeout gets the time
//     at which it was due.
//   - A call is not a failure if its caller cancelled it, or if the caller's deadline had passed before
//     it began (Abandoned).
//
// # Failures
//
//   - The function panics: this counts as a failure, and the panic continues.
//   - The function ignores its context: its trial ends all the same. Its goroutine belongs to the
//     caller, and is as stuck as it would be without a breaker.
//   - Time stands still (cluster time without a leader): the circuit does not change.
//   - Time goes back: nothing happens until it has caught up.
//
// # Tests
//
// A property test applies random events and compares the result with a naive reference implementation,
// which keeps all events and recomputes everything each time. Calls are tested in testing/synctest, and
// concurrently under the race detector.
package breaker
