#!/usr/bin/env bash
# What "make test-all" runs: the rows of lib/suite-table.sh that are due, one after the other. Run it as root on Debian. It
# installs what the suites need. Each group's output stays in bin/test-all. A row that has passed on the same files is skipped,
# so an interrupted run continues where it stopped. ALL=1 adds the rows that are not due, and FORCE=1 runs every row again.
#
#   scripts/test-all.sh [part of a group's name]
set -u
only=${1-}
logs=bin/test-all
# shellcheck source=scripts/lib/groups.sh
. scripts/lib/groups.sh
# shellcheck source=scripts/lib/suites.sh
. scripts/lib/suites.sh

# With this variable, tests run at their full size, and those that call need.TestAll run too.
export SELFWARE_TEST_ALL=1

run_make() { make --no-print-directory GO="$go" ONLY= "$@"; }
go_run() { $go run "$@"; }
go_test() { scripts/go-test.sh -vet=off -count=1 -timeout 60m "$@"; }

# All tests of the product's packages, except the two that the simulation's row runs on its exact runtime.
test_product() { go_test -p 3 -parallel 4 $($go list ./... | grep -v -E '/(internal/test|jepsen-lite)(/|$)|selfware/(cluster|gossip)$'); }

# The packages of the test tools, except those that another suite runs.
test_tools() {
	local own_group='/(e2e|compat|leasemodel|lint|jepsen-lite|(cgroup|daemon|https|machine|mirror|monitor|net|script|sim|ssh|systemd)test)$'
	go_test $($go list ./internal/test/... ./jepsen-lite/... | grep -v -E "$own_group")
}

# lose_each_disk runs chaos-lose-disk.sh on a new cluster.
lose_each_disk() (
	export COMPOSE_PROJECT_NAME=selfware-disks-$$ API_PORT1=0 API_PORT2=0 API_PORT3=0
	compose=(docker-compose)
	if docker compose version >/dev/null 2>&1; then compose=(docker compose); fi
	trap '"${compose[@]}" down -v' EXIT
	"${compose[@]}" up -d &&
		"${compose[@]}" exec -T node1 selfware-node apply /examples/compose.yaml --wait &&
		scripts/chaos-lose-disk.sh
)

# chaos_faults and chaos_random run the chaos scripts that need a cluster of their own. The end-to-end tests run the others.
chaos_faults() {
	local name status=0
	scripts/build-base-images.sh --make || return
	for name in partition pause disk-full clock; do
		"scripts/chaos-$name.sh" --seed 1 || status=1
	done
	return $status
}

chaos_random() {
	local status=0
	scripts/build-base-images.sh --make || return
	scripts/chaos-random.sh --minutes 2 --seed 1 || status=1
	lose_each_disk || status=1 # with the image that the first script has built
	return $status
}

# run_suite NAME [COMMAND...] installs the packages of a suite, and runs it.
run_suite() {
	local status=0
	scripts/test-deps.sh "${1%/*}" || return
	if (($# > 1)); then "${@:2}"; else run_make "$1"; fi || status=$?
	if [ -e "bin/$1/skipped" ]; then cat "bin/$1/skipped" >>"$logs/skipped"; fi
	return $status
}

# Mutation tests only the files that have changed, unless all rows are wanted.
if [ -n "${ALL-}${FORCE-}" ]; then mutate_since=; fi

# shellcheck source=scripts/lib/suite-table.sh
all_groups() { . scripts/lib/suite-table.sh; }

if ! is_root; then
	echo 'make test-all needs root, for containers, namespaces and packages. Without root, run make test.' >&2
	exit 2
fi
run_and_summarize all_groups
