// Package check decides whether a run was valid. A checker is a pure function of the files of a run
// (package history). It returns one verdict for one promise, with the counts that the verdict rests on.
//
// # Guarantees
//
//   - A checker that had nothing to check fails as "vacuous". A run proves nothing if
//     no fault took effect, no operation succeeded or no child ran.
//   - Verdicts depend only on the files of the run, so an old run can be checked
//     again, even by an improved checker.
//   - A finding names the operation, life, fault or log entry that it is about.
//
// # Limits
//
// Lives are observed with a resolution of 20 ms (package witness). An operation with an unknown outcome
// may have taken effect at any time after its invocation. If the complete log is available and lacks the
// operation, it is assumed to have had no effect. Two checkers cover the log itself: "equality" compares
// all disks, and "linearizable" checks the responses that clients received.
//
// # Tests
//
// Each checker is tested with hand-written valid and invalid histories.
package check
