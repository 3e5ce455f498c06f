#!/usr/bin/env bash
# What "make test-all" runs: every suite, one after the other. Run it as root on Debian. It installs
# what the suites need. Each group's output stays in bin/test-all.
#
#   scripts/test-all.sh [part of a group's name]
set -u
only=${1-}
logs=bin/test-all
# shellcheck source=scripts/lib/groups.sh
. scripts/lib/groups.sh

# With this variable, the tests that "make test" leaves out for their length run too.
export SELFWARE_TEST_ALL=1

run_make() { make --no-print-directory GO="$go" ONLY= "$@"; }

# The packages of the test tools, but for those that are groups of their own.
test_tools() {
	local own_group='/(e2e|compat|lint|simtest|cgrouptest|daemontest|machinetest|monitortest|systemdtest|jepsen-lite)$'
	$go test -vet=off -count=1 -timeout 30m $($go list ./internal/test/... ./jepsen-lite/... | grep -v -E "$own_group")
}

# The chaos scripts that make a cluster of their own. The end-to-end tests run the others.
chaos_scripts() {
	local name status=0
	for name in partition pause disk-full clock; do
		"scripts/chaos-$name.sh" --seed 1 || status=1
	done
	scripts/chaos-random.sh --minutes 2 --seed 1 || status=1
	return $status
}

# make_test runs "make test", and adds what it skipped to the list of this run.
make_test() {
	local status=0
	run_make test || status=1
	cat bin/test/skipped >>"$logs/skipped"
	return $status
}

all_groups() {
	group 'make test, with its long tests' make_test
	group 'lint' run_make lint
	group 'test tools' test_tools
	group 'compat' run_make compat
	group 'race' run_make race
	group 'fuzz' run_make fuzz FUZZTIME=10000x # with a duration, Go sometimes reports its own deadline as a failure
	group 'mutation' run_make mutation
	group 'bugs' $go run ./internal/test/bug/hunt
	group 'otp' run_make otp SEED=1
	group 'explore' run_make explore
	group 'explore, level 1' $go run ./internal/test/explore -quiet -level 1
	group 'chaos scripts' chaos_scripts
	group 'test-cgroup' run_make test-cgroup
	group 'test-systemd' run_make test-systemd
	group 'bugs-systemd' run_make bugs-systemd
	group 'test-daemons' run_make test-daemons
	group 'test-ports' run_make test-ports
	group 'test-app' run_make test-app
	group 'test-monitoring' run_make test-monitoring
	group 'test-browser' run_make test-browser
	group 'test-packages' run_make test-packages
	group 'test-machines' run_make test-machines
	group 'test-load' run_make test-load SEED=1
	group 'test-scale' run_make test-scale SEED=1
}

if ! is_root; then
	echo 'make test-all needs root, for containers, namespaces and packages. Without root, run make test.' >&2
	exit 2
fi
scripts/test-deps.sh || exit 2
run_and_summarize all_groups
