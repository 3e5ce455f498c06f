#!/usr/bin/env bash
# What "make test-all" runs: every suite, one after the other. Run it as root on Debian. It installs
# what the suites need. Each group's output stays in bin/test-all. A suite that has passed on the same
# files is skipped, so an interrupted run continues where it stopped. FORCE=1 runs such suites too.
#
#   scripts/test-all.sh [part of a group's name]
set -u
only=${1-}
logs=bin/test-all
# shellcheck source=scripts/lib/groups.sh
. scripts/lib/groups.sh
# shellcheck source=scripts/lib/suites.sh
. scripts/lib/suites.sh

# With this variable, the tests that "make test" leaves out for their length run too.
export SELFWARE_TEST_ALL=1

run_make() { make --no-print-directory GO="$go" ONLY= "$@"; }

# The packages of the test tools, except those that another suite runs.
test_tools() {
	local own_group='/(e2e|compat|lint|simtest|cgrouptest|daemontest|httpstest|machinetest|mirrortest|monitortest|nettest|scripttest|sshtest|systemdtest|jepsen-lite)$'
	$go test -vet=off -count=1 -timeout 30m $($go list ./internal/test/... ./jepsen-lite/... | grep -v -E "$own_group")
}

# The chaos scripts that make a cluster of their own. The end-to-end tests run the others.
chaos_scripts() {
	local name status=0
	scripts/build-base-images.sh --make || return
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
	suite_with_docs 'make test, with its long tests' make_test
	suite_with_docs 'lint' run_make lint
	suite_with_docs 'test tools' test_tools
	suite 'compat' run_make compat
	suite 'race' run_make race # its tests of the documentation also run in the suites above
	suite 'fuzz' run_make fuzz FUZZTIME=10000x # with a duration, Go sometimes reports its own deadline as a failure
	suite 'mutation' run_make mutation
	suite 'bugs' $go run ./internal/test/bug/hunt
	suite 'otp' run_make otp SEED=1
	suite 'explore' run_make explore
	suite 'explore, level 1' $go run ./internal/test/explore -quiet -level 1
	suite 'chaos scripts' chaos_scripts
	suite 'test-cgroup' run_make test-cgroup
	suite 'test-systemd' run_make test-systemd
	suite 'bugs-systemd' run_make bugs-systemd
	suite 'test-daemons' run_make test-daemons
	suite 'test-ports' run_make test-ports
	suite 'test-backups' run_make test-backups
	suite 'test-network' run_make test-network
	suite 'verdicts' $go test ./internal/https/verdict -seeds 1000
	suite 'test-https' run_make test-https
	suite 'test-ssh' run_make test-ssh
	suite 'test-app' run_make test-app
	suite 'test-mirror' run_make test-mirror
	suite 'test-monitoring' run_make test-monitoring
	suite 'test-browser' run_make test-browser
	suite_with_docs 'test-packages' run_make test-packages
	suite_with_docs 'test-machines' run_make test-machines
	suite 'test-load' run_make test-load SEED=1
	suite 'test-scale' run_make test-scale SEED=1
}

if ! is_root; then
	echo 'make test-all needs root, for containers, namespaces and packages. Without root, run make test.' >&2
	exit 2
fi
scripts/test-deps.sh || exit 2
run_and_summarize all_groups
