#!/usr/bin/env bash
# What "make test-ci" runs: one check of each kind that "make test" leaves out. "make test-all" has their siblings and their full
# sizes. Every group runs, even after another has failed, and prints one line. Each group's output stays in bin/test-ci.
#
#   scripts/test-ci.sh [part of a group's name]
#
# Four groups run at a time. Two start real processes and mostly wait. The other two only compute, at the lowest priority, so
# that they do not delay a node.
set -u
only=${1-}
logs=bin/test-ci
rm -rf "$logs"
# shellcheck source=scripts/lib/groups.sh
. scripts/lib/groups.sh
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

# The simulation runs on the runtime that repeats a run exactly.
simulate() { SELFWARE_SEEDS=8 $go run ./internal/test/simtest/overlay -tests '^Test(Sim|Ports|Mirrors|Corpus)$' -runs 1; }

search_core() { SELFWARE_PAIRS=400 SELFWARE_HISTORIES=500 named_tests ./internal/cli/simulate TestPairs TestDeploys; }

# race COMMAND... runs tests under the race detector. docs/internals/testing.md explains -cpu 1. Without the option in GORACE,
# every process would wait for a second before it exits.
race() { CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 GOFLAGS="-race -short -cpu=1 $GOFLAGS" TEST_HIDE=skipped "$@"; }

# group_if CONDITION REASON NAME COMMAND... runs a group, or lists it as skipped.
group_if() { if eval "$1"; then group "${@:3}"; else skip_group "$3" "$2"; fi; }
root_group() { group_if is_root 'needs root' "$@"; }
race_group() { group_if 'has "$($go env CC)"' 'needs a C compiler' "$1" race "${@:2}"; }

cluster_groups() {
	group 'docker-compose' named_tests ./internal/test/e2e TestCompose
	root_group 'five nodes under faults' named_tests ./jepsen-lite TestRuns
	group 'writes to the disk, under strace' named_tests ./cluster/raftstore TestShrinkOutlivesAPowerCut
	group "other people's daemons" named_tests ./internal/process/runner TestNotifyOfOtherPrograms
}

process_groups() {
	group 'upgrade from the last release' named_tests ./internal/test/compat TestUpgradeWithServices
	root_group 'containers on two nodes' real_test -run AcrossNodes ./internal/test/nettest
	group "the README's demo" named_tests ./internal/cli TestPagesDemo
	race_group 'race detector, node' uncached_test ./cluster/mux ./internal/agent ./internal/relay/proxy
	race_group 'race detector, library' uncached_test -run 'Local|Component|Example' ./supervisor
}

searching_groups() {
	lower_priority
	group 'simulation' simulate
	race_group 'race detector, cluster' named_tests ./cluster TestSubmitAndVerify TestSession TestRotate TestTransferUnderLoad \
		TestDivergedLeader TestARestoreBesideASnapshotReachesAll TestDownToOneNodeAndUpAgain TestSecretIsSetWhileTheKeysChange
	race_group 'race detector, gossip' uncached_test ./gossip
	group 'pairs and histories on the core' search_core
	TEST_HIDE=skipped group 'exploration, model of leases' cached_test ./internal/test/{explore,leasemodel}
	group_if 'has erlc' 'needs Erlang' 'OTP' $go run ./internal/test/otp -traces 2000 -seed 1
	TEST_HIDE=skipped group 'test tools' uncached_test -short ./internal/test/{bug,scripttest,testcache}
}

lint_group() {
	lower_priority
	group 'lint' make --no-print-directory GO="$go" lint
}

all_groups() {
	# Nothing else runs yet. At the lowest priority on a busy machine, a download would time out.
	only='' group 'download' make --no-print-directory GO="$go" download || return
	only='' group 'build' build || return
	lint_group &
	searching_groups &
	process_groups &
	cluster_groups
	wait
}

run_and_summarize all_groups
