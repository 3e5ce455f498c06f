#!/usr/bin/env bash
# What "make test" runs. Every group runs, even after another has failed, and prints one line. The
# end of the output lists what was skipped and what failed. Each group's output stays in bin/test.
#
#   scripts/test.sh [part of a group's name]
#
# Four groups run at a time. Two start real processes and mostly wait. The other two only compute, at
# the lowest priority, so that they do not delay a node.
set -u
only=${1-}
logs=bin/test
rm -rf "$logs"
# shellcheck source=scripts/lib/groups.sh
. scripts/lib/groups.sh

tools=$PWD/bin/tools
export SELFWARE_TEST_BIN=$tools/selfware-node
# Fewer garbage collections save the compiler and the property tests a third of their time.
export GOGC=400 GOMEMLIMIT=1GiB
# No test needs debug information, and linking is much quicker without it.
export GOFLAGS="-ldflags=-w $GOFLAGS"

# Packages whose tests start processes or depend on real time.
real_time='^\./(runner|keeper|node|relay|bench|cmd/selfware-node|examples|cluster/raftnet|cluster/raftstore|api)(/|$)'

# product_packages lists the packages that have tests, without the test tools.
product_packages() {
	$go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./... |
		sed 's|^github.com/selfware/selfware|.|' | grep -v -E '^\./(internal/test|jepsen-lite)(/|$)'
}

# packages_with_locks lists the product packages whose own code has a mutex.
packages_with_locks() {
	local package
	for package in $(product_packages); do
		if grep -q -E --exclude='*_test.go' 'sync\.(RW)?Mutex' "$package"/*.go; then echo "$package"; fi
	done
}

# tests_with_goroutines FOLDER prints a pattern for the tests whose own code starts a goroutine.
tests_with_goroutines() {
	awk -F '[ (]' '/^func / { name = $2 } /^\t+go |\.Go\(/ && name ~ /^Test/ { print "^" name "$" }' "$1"/*_test.go | paste -s -d '|'
}

# is_test_all reports whether "make test-all" runs this script.
is_test_all() { [ -n "${SELFWARE_TEST_ALL-}" ]; }

# How long the tests of one package may take. That includes waiting for an idle core.
time_limit=20m
if is_test_all; then time_limit=60m; fi

# go_test ARGUMENTS... is "go test" with a summary of failed and skipped tests. Lint has run vet. The time
# of each test is in a file beside the group's log: see "bin/tools/gotestsum tool slowest".
go_test() {
	"$tools/gotestsum" --format pkgname --format-icons text --hide-summary "${hidden-none}" \
		--jsonfile "${log%.log}.json" -- -vet=off ${count--count=1} -timeout "$time_limit" "$@"
}

# real_test ARGUMENTS... is go_test for tests that start processes. Those must collect garbage as a user's do.
# Without cgo, the programs that a test builds come from the same build cache under the race detector too.
real_test() { go_test -exec 'env -u GOGC -u GOMEMLIMIT CGO_ENABLED=0' "$@"; }

# race PACKAGE... runs the short tests under the race detector. The tests that it skips run in other
# groups. docs/internals/testing.md explains -cpu 1. Without the option in GORACE, every process would wait for a
# second before it exits.
race() { CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 hidden=skipped real_test -race -short -cpu 1 "$@"; }

build() {
	$go build -o "$SELFWARE_TEST_BIN" ./cmd/selfware-node && make --no-print-directory GO="$go" bin/tools/gotestsum
}

real_time_packages() { real_test -p 3 -parallel 4 "$@"; }

# skips_repeats reports whether a test that has run under the race detector is left out of the other groups.
skips_repeats() { has_c_compiler && [ -z "$only" ] && ! is_test_all; }

# skipped_in GROUP prints the package and the name of each test that a group has skipped, wholly or in part.
# It leaves out cluster and gossip, whose tests all run in exact_test.
skipped_in() {
	sed -n -E 's|.*"Action":"skip","Package":"([^"]+)","Test":"([^"/]+).*|\1 \2|p' "$logs/$(file_name "$1").json" |
		grep -v -E '/(cluster|gossip) ' | sort -u
}

# rest_after_race GROUP runs only the tests that a group has skipped under the race detector.
rest_after_race() {
	local skipped
	skipped=$(skipped_in "$1")
	real_time_packages -run "^($(cut -d ' ' -f 2 <<<"$skipped" | paste -s -d '|'))\$" $(cut -d ' ' -f 1 <<<"$skipped" | uniq)
}

# other_packages_with_locks lists the packages of the group "race detector, others". The tests of simulate have
# no goroutines, and those of supervisor and fsm have few.
other_packages_with_locks() { packages_with_locks | grep -v -E "$real_time|^\./(simulate|supervisor|fsm)$"; }

# These packages only compute. With one thread, they waste no time on waking another. The properties of
# package supervisor try 300 cases only in "make test-all".
other_packages() {
	local packages
	packages=$(product_packages | grep -v -E "$real_time|^\./(cluster|gossip)$")
	if skips_repeats; then packages=$(grep -v -x -F "$(other_packages_with_locks)" <<<"$packages"); fi
	packages+=' ./internal/test/compat/frozen/...'
	if is_test_all; then
		go_test $packages
	else
		RAPID_CHECKS=100 go_test -cpu 1 -parallel 2 $packages
	fi
}

# exact_test FOLDER runs the tests of a package on the runtime that repeats a run exactly. raft and memberlist
# draw their own random numbers, so a seed in the test is not enough.
exact_test() { $go run ./internal/test/simtest/overlay -package "$1" -tests . -runs 1; }

# cached_test FOLDER is for tests that use nothing from the product and have no random input. They may use
# Go's cache of test results, and run again only when they or the files that they read have changed.
cached_test() { count=${SELFWARE_TEST_ALL:+-count=1} go_test "$1"; }

# Scopes in which nodes act alone are explored completely, the others to their nearest 1,000 states.
# docs/internals/testing.md says why that is enough.
explore() {
	$go build -o "$tools/explore" ./internal/test/explore && "$tools/explore" -quiet alone && "$tools/explore" -quiet -limit 1000
}

has_c_compiler() { has "$($go env CC)"; }
has_docker() { timeout 10 docker info >/dev/null 2>&1; }

# Much of the time for the images is disk and network, so they are built early. The end-to-end tests
# build them again from Docker's cache, and report any error. Only "make test-all" compiles inside Docker.
build_images() { timeout 10m scripts/build-base-images.sh --make && is_test_all && timeout 10m docker build -q .; }

process_groups() {
	local all with_locks
	all=$(product_packages | grep -E "$real_time")
	with_locks=$(packages_with_locks | grep -E "$real_time")
	if has_c_compiler; then group 'race detector, processes' race -p 3 $with_locks; fi
	if skips_repeats; then
		group 'packages with processes, long' rest_after_race 'race detector, processes'
		group 'packages with processes, others' real_time_packages $(grep -v -x -F "$with_locks" <<<"$all")
	else
		group 'packages with processes' real_time_packages $all
	fi
}

cluster_groups() {
	if is_root; then
		group 'five nodes under faults' real_test ./jepsen-lite
		group 'containers on two nodes' real_test -run AcrossNodes ./internal/test/nettest
	else
		skip_group 'five nodes under faults' 'needs root'
		skip_group 'containers on two nodes' 'needs root'
	fi
	# "make test-all" runs the same tests as its suite "compat".
	is_test_all || group 'two versions in one cluster' real_test ./internal/test/compat
	group 'three nodes, docker-compose' real_test -parallel 6 ./internal/test/e2e
}

# lower_priority lets this shell and its children run only when a core is idle. Mere niceness is not enough:
# the kernel would still take their core for busy, and crowd the nodes onto the other.
lower_priority() {
	local shell=$BASHPID
	chrt --idle --pid 0 "$shell" 2>/dev/null || renice -n 19 "$shell" >/dev/null
}

computing_groups() {
	lower_priority
	group 'lint' make --no-print-directory lint-source
	hidden=skipped group 'seeded bugs still apply' go_test -short ./internal/test/bug
	group 'other packages' other_packages
	group 'package cluster' exact_test cluster
	group 'package gossip' exact_test gossip
	if has_c_compiler; then
		group 'race detector, others' race $(other_packages_with_locks)
		if skips_repeats; then group 'other packages, long' rest_after_race 'race detector, others'; fi
		# The other tests of supervisor and fsm have no goroutines.
		group 'race detector, library' race -run 'Local|Component|Example' ./supervisor
		group 'race detector, state machine' race -run "$(tests_with_goroutines fsm)" ./fsm
	else
		skip_group 'race detector' 'needs a C compiler'
	fi
}

searching_groups() {
	lower_priority
	if ! is_test_all && [ -z "${SELFWARE_DAYS-}" ]; then
		export SELFWARE_DAYS=0
		skip_group 'simulation of whole days' 'needs make test-all'
	fi
	group 'simulation' scripts/test-simulation.sh
	group 'exploration' explore
	group 'model of leases' cached_test ./internal/test/leasemodel
	group 'scripts' cached_test ./internal/test/scripttest
	if has erlc; then
		group 'OTP' $go run ./internal/test/otp -traces 20000 -seed 1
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
