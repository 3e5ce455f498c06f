// Package scripttest checks which suites "make test-all" skips, and which searches "make test-ci" skips. It runs the shell
// functions in scripts/lib with fake suites in a temporary folder. It also checks that a chaos script fails if it has
// tested nothing. It has only tests.
package scripttest
