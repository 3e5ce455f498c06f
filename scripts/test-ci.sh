#!/usr/bin/env bash
# What "make test-ci" runs: the tests for every change that "make test" leaves out. Every group runs, even after another has
# failed, and prints one line. Each group's output stays in bin/test-ci.
#
#   scripts/test-ci.sh [part of a group's name]
#
# Four groups run at a time. Two start real processes and mostly wait. The other two only compute, at
# the lowest priority, so that they do not delay a node.
#
# Under "make test-all", the groups that are a part of another suite are left out: lint, race, compat, explore, otp and test-network.
set -u
only=${1-}
logs=bin/test-ci
rm -rf "$logs"
# shellcheck source=scripts/lib/groups.sh
. scripts/lib/groups.sh
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh
# shellcheck source=scripts/lib/searches.sh
. scripts/lib/searches.sh

# tests_containing PATTERN FILE... prints a pattern for the tests whose own code has a line that matches.
tests_containing() {
	awk -F '[ (]' -v pattern="$1" '/^func / { name = $2 } $0 ~ pattern && name ~ /^Test/ { print "^" name "$" }' "${@:2}" | paste -s -d '|'
}

# left_out_tests runs the tests that call need.CI, in the packages that no other group has.
left_out_tests() {
	local package files
	files=$(for package in $(product_packages | grep -v -x -F "$(race_packages)"); do grep -l -F 'need.CI(' "$package"/*_test.go; done)
	real_time_packages -run "$(tests_containing 'need[.]CI[(]' $files)" $(dirname $files | uniq)
}

# These tests are slow under the race detector, and do one thing at a time. "make test" has run all of them.
sequential='^Test(Pages|PagesOfPreviousRelease|AdviceCanBeTyped|VocabularyReference|NoPageShowsMoreThanTheRightsAllow|TextStaysText'
sequential+='|MalformedParametersAreNoServerErrors|ProgramInheritsNothingFromCommands|Refused|InventedNames|DecodeIsStrict'
sequential+='|OversizedTreeIsRefused|MergeEqualsApplyingLayersToDisk|RefusedProgramsAreExplained)$'
# This test takes over a minute under the race detector, so only its cases whose names begin with "bad" run there.
sequential+='|^TestVerdicts$/^[^b]'

# race PACKAGE... runs the short tests under the race detector. The tests that it skips run in other
# groups. docs/internals/testing.md explains -cpu 1. Without the option in GORACE, every process would wait for a
# second before it exits.
race() { CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 hidden=skipped real_test -race -short -cpu 1 -skip "$sequential" "$@"; }

# skips_repeats reports whether a test that has run under the race detector is left out of the other groups.
skips_repeats() { uses_race_detector && [ -z "$only" ]; }

# skipped_in GROUP prints the package and the name of each test that a group has skipped, wholly or in part.
# It leaves out cluster and gossip, whose tests all run in exact_test.
skipped_in() {
	sed -n -E 's|.*"Action":"skip","Package":"([^"]+)","Test":"([^"/]+).*|\1 \2|p' "$logs/$(file_name "$1").json" |
		grep -v -E '/(cluster|gossip) ' | sort -u
}

# rest_after_race GROUP PACKAGE... runs the tests that a group has skipped under the race detector, or all tests of the packages.
rest_after_race() {
	local skipped
	skips_repeats || { real_time_packages "${@:2}"; return; }
	skipped=$(skipped_in "$1")
	real_time_packages -run "^($(cut -d ' ' -f 2 <<<"$skipped" | paste -s -d '|'))\$" $(cut -d ' ' -f 1 <<<"$skipped" | uniq)
}

overlay=./internal/test/simtest/overlay

# exact_test FOLDER runs the tests of a package on the runtime that repeats a run exactly. raft and memberlist
# draw their own random numbers, so a seed in the test is not enough.
exact_test() { $go run $overlay -package "$1" -tests . -runs 1; }

# cached_test FOLDER is for tests that use nothing from the product and have no random input. They may use
# Go's cache of test results, and run again only when they or the files that they read have changed.
cached_test() { count=${SELFWARE_TEST_ALL:+-count=1} go_test "$1"; }

# Scopes in which nodes act alone are explored completely, the others to their nearest 1,000 states.
# docs/internals/checks.md says why that is enough.
explore() {
	$go build -o "$tools/explore" ./internal/test/explore && "$tools/explore" -quiet alone && "$tools/explore" -quiet -limit 1000
}

has_c_compiler() { has "$($go env CC)"; }
uses_race_detector() { has_c_compiler && ! is_test_all; }
has_docker() { timeout 10 docker info >/dev/null 2>&1; }

# Much of the time for the images is disk and network, so they are built early. The end-to-end tests
# build them again from Docker's cache, and report any error. Only "make test-all" compiles inside Docker.
build_images() { timeout 10m scripts/build-base-images.sh --make && is_test_all && timeout 10m docker build -q .; }

# The packages with processes have two halves. The first has most of the long tests, so these can run beside the second half.
first_half='^\./(internal/cli|internal/process|cluster)(/|$)'

# list_half [-v] lists the packages of the first half, or with -v those of the second.
list_half() { packages_with_locks | grep -P "$real_time" | grep "$@" -E "$first_half"; }

# first_long_group runs once, in the first lane that has time for it after the race detector has listed its tests.
first_long_group() {
	if rm "$logs/first-half-is-due" 2>/dev/null; then
		group 'packages with processes 1, long' rest_after_race 'race detector, processes 1' $(list_half)
	fi
}

process_groups() {
	if uses_race_detector; then group 'race detector, processes 1' race -p 3 $(list_half); fi
	touch "$logs/first-half-is-due"
	if uses_race_detector; then group 'race detector, processes 2' race -p 3 $(list_half -v); fi
	group 'packages with processes 2, long' rest_after_race 'race detector, processes 2' $(list_half -v)
	first_long_group
	group 'left out of make test' left_out_tests
}

cluster_groups() {
	if is_root; then
		group 'five nodes under faults' real_test ./jepsen-lite
		is_test_all || group 'containers and ports on two nodes' real_test -run AcrossNodes ./internal/test/nettest
	else
		skip_group 'five nodes under faults' 'needs root'
		skip_group 'containers and ports on two nodes' 'needs root'
	fi
	is_test_all || group 'two versions in one cluster' real_test -skip "$everyday_compat" ./internal/test/compat
	group 'three nodes, docker-compose' real_test -parallel 6 -skip "$everyday_e2e" ./internal/test/e2e
	first_long_group
}

computing_groups() {
	lower_priority
	is_test_all || group 'lint' make --no-print-directory lint
	hidden=skipped group 'seeded bugs still apply' go_test -short ./internal/test/bug
	search 'package cluster' "./cluster $overlay" exact_test cluster
	search 'package gossip' "./gossip $overlay" exact_test gossip
	if uses_race_detector; then
		group 'race detector, others' race $(other_packages_with_locks)
		# The other tests of supervisor and fsm have no goroutines.
		group 'race detector, library' race -run 'Local|Component|Example' ./supervisor
		group 'race detector, state machine' race -run "$(tests_containing '^\t+go |[.]Go[(]' fsm/*_test.go)" ./fsm
	elif ! is_test_all; then
		skip_group 'race detector' 'needs a C compiler'
	fi
	group 'other packages, long' rest_after_race 'race detector, others' $(other_packages_with_locks | grep -v -x -E '\./(cluster|gossip)')
}

searching_groups() {
	lower_priority
	if ! is_test_all && [ -z "${SELFWARE_DAYS-}" ]; then
		export SELFWARE_DAYS=0
		skip_group 'simulation of whole days' 'needs make test-all'
	fi
	search 'simulation' "./internal/test/simtest $overlay" scripts/test-simulation.sh
	is_test_all || search 'exploration' ./internal/test/explore explore
	group 'model of leases' cached_test ./internal/test/leasemodel
	group 'scripts' cached_test ./internal/test/scripttest
	if has erlc; then
		is_test_all || group 'OTP' $go run ./internal/test/otp -traces 20000 -seed 1
	else
		skip_group 'OTP' 'needs Erlang'
	fi
}

all_groups() {
	# Nothing else runs yet. At the lowest priority on a busy machine, a download would time out.
	only='' group 'download' make --no-print-directory GO="$go" download
	[ ! -e "$logs/failed" ] || return
	if [ -z "$only" ] && has_docker; then build_images >/dev/null 2>&1 & fi
	only='' group 'build' build
	[ ! -e "$logs/failed" ] || return
	computing_groups &
	searching_groups &
	process_groups &
	cluster_groups
	wait
}

run_and_summarize all_groups
