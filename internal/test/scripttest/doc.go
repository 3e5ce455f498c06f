// Package scripttest checks which suites "make test-all" skips. It runs the shell functions in scripts/lib with
// fake suites in a temporary git repository. It has only tests.
package scripttest
