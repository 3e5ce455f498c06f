// Package scripttest checks which suites "make test-all" skips. It runs the shell functions in scripts/lib with fake suites
// in a temporary folder. It also checks that no row of the table of suites is too long, that each test of a split suite is in
// exactly one row, and that a chaos script fails if it has tested nothing. It has only tests.
package scripttest
