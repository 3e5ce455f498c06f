#!/usr/bin/env bash
# What "make test" runs: the short tests of the product's packages, and a few tests on real nodes. Each group prints one line,
# and its output stays in bin/test. The end lists what was skipped and what failed.
#
#   scripts/test.sh [part of a group's name]
set -u
only=${1-}
logs=bin/test
rm -rf "$logs"
# shellcheck source=scripts/lib/groups.sh
. scripts/lib/groups.sh
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

# The packages whose tests start the product's own processes, or mostly wait. They never come from the cache.
with_processes=(
	./api/... ./node/... ./examples/... ./cluster/raftnet ./cluster/raftstore
	./internal/cli/... ./internal/node/... ./internal/process/... ./internal/relay/... ./internal/server/...
)

# other_packages lists the rest of the product.
other_packages() { $go list ./... | grep -v -x -F "$($go list "${with_processes[@]}" ./internal/test/... ./jepsen-lite/...)"; }

# test_others cached|uncached runs the other packages that may come from the cache, or those that may not. With
# one thread, they waste no time on waking another.
test_others() {
	local packages
	packages=$("$tools/testcache" "$1" $(other_packages)) && "$1_test" -short -cpu 1 -parallel 2 $packages
}

# Only these packages may wait for an idle core. A test with a real timeout would fail then.
computing_group() {
	lower_priority
	group 'packages that only compute' test_others cached
}

real_node_groups() {
	group 'real nodes' named_tests ./internal/test/e2e \
		TestKills TestBrokenDeployIsRolledBack TestImages TestBackupIsRestoredAfterItsHomeIsLost
	group 'data of the last release' real_test -run '^TestStored/^newest$/^blog$' ./internal/test/compat
}

all_groups() {
	only='' group 'download' scripts/download.sh . || return
	only='' group 'build' build || return
	computing_group &
	real_node_groups &
	group 'other packages' test_others uncached &
	group 'packages with processes' real_test -short -p 3 -parallel 4 "${with_processes[@]}"
	wait
}

run_and_summarize all_groups
