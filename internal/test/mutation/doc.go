// Command mutation asks the tests of the supervision core whether they would notice: it makes
// small faults in the core, one at a time, and runs the tests against each.
//
//	go run ./internal/test/mutation                     all mutants; the last line has the share that is caught
//	go run ./internal/test/mutation -n 100              so many at random; the seed is printed
//	go run ./internal/test/mutation -n 100 -seed 7      the same ones again
//	go run ./internal/test/mutation -only pause.go      those of a file, or of a function (Tree.onPause), or of many, with commas
//	go run ./internal/test/mutation -since 72a8b104     those of the files that differ from a commit
//
// It prints each survivor. It exits with code 1 if it has tried at least 100 mutants and the tests have caught fewer
// than 90 % of them, and with code 2 if it could not run. -p says how many are tried at a time.
//
// # The core
//
// The packages tree and supervisor/core. Left out: functions and statements that only put into words
// what was decided elsewhere (wording.go), capacities, and what hangs on a seeded bug, which
// internal/test/bug hunts.
//
// # The mutants
//
//   - negated: a condition of if, for, a case or a return; of one with && and || each operand.
//   - equal: an order that takes equals for the other side, < for <= and so on.
//   - off by 1: a number is one more; x+1 and x-1 are x.
//   - dropped: an assignment, a call, a ++, a continue, a break, or a return that the compiler
//     does not insist on.
//
// # How it is quick
//
// One test binary has all mutants, each behind a switch (switch.go.txt, put into the package by
// an overlay, so nothing in the tree is touched). A run without any notes which tests reach
// which switch. A mutant then meets those tests alone until one fails: first those that are
// cheap, or have caught its neighbours. One that no test reaches has survived. A survivor costs
// the most. Each run is a process of its own, with bounds on its
// memory and on its processor time: a hang is caught by that, and not by a clock that runs
// while others use the machine.
//
// The tests are those of the two packages: each script of testdata, the properties, with
// few cases and always the same, and all others.
//
// # A survivor
//
// Either a test is missing, or no test can see the change, as with a dropped shortcut. Write the missing test,
// preferably as a script in supervisor/core/testdata.
//
// # Faults
//
// A core whose instrumented copy does not compile, and a test binary that cannot be run, are
// errors. A test that fails without any mutant is told of and left out.
//
// # Tests
//
// A small package in testdata has one mutant of each fate. The core's own copy is built, and
// its scripts pass while no mutant is switched on.
package main
