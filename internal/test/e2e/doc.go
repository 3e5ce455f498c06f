// Package e2e tests the release binary as a user runs it, with real processes, real disks and real
// kill -9. It has no code besides tests. Package lab starts the nodes, and each file tests one subject.
//
// All tests run in parallel. A test that needs root, Docker or another program is skipped without it.
// With SELFWARE_TEST_ALL=1, which `make test-all` sets, the tests also run all chaos scripts, more
// rounds of kills, and slow variants of other tests.
package e2e
