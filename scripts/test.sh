#!/usr/bin/env bash
# What "make test" runs: the tests of the product's packages, and a few on real nodes. It compiles the product only once. Each
# group prints one line, the cheapest first, and its output stays in bin/test. The end lists what was skipped and what failed.
#
#   scripts/test.sh [part of a group's name]
#
# Under "make test-all", the short tests and the stored data are left out, because test-ci and compat run them in full.
set -u
only=${1-}
logs=bin/test
rm -rf "$logs"
# shellcheck source=scripts/lib/groups.sh
. scripts/lib/groups.sh
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

# With this variable, need.CI skips a test.
export SELFWARE_TEST_EVERYDAY=1

# The packages that make the decisions. They compile and run in seconds.
core='^\./(tree|spec|placement|internal/model/schedule|view|access)(/|$)'

# computing_test ARGUMENTS... is for packages that only compute. With one thread, they waste no time on waking another. The
# properties of package supervisor try 300 cases only in "make test-all".
computing_test() {
	if is_test_all; then go_test "$@"; else RAPID_CHECKS=100 go_test -cpu 1 -parallel 2 "$@"; fi
}

# The short tests often wait, so they run beside the others.
computing_groups() {
	lower_priority
	is_test_all || group 'other packages, short tests' computing_test -short $(grep -v -P "$real_time" <<<"$short") &
	group 'other packages' computing_test $(grep -v -P "$real_time|$core" <<<"$whole")
	wait
}

process_groups() {
	is_test_all || group 'data of the last release' real_test -run "$everyday_compat" ./internal/test/compat
	group 'packages with processes' real_time_packages $(grep -P "$real_time" <<<"$whole")
}

all_groups() {
	group 'format' make --no-print-directory GO="$go" lint-format
	only='' group 'download' make --no-print-directory GO="$go" download-test bin/tools/gotestsum || return
	short=$(race_packages)
	whole=$(product_packages | grep -v -x -F "$short")
	group 'core packages' computing_test $(grep -E "$core" <<<"$whole")
	only='' group 'build' build || return
	computing_groups &
	process_groups &
	group 'real nodes' real_test -parallel 4 -run "$everyday_e2e" ./internal/test/e2e &
	is_test_all || group 'packages with processes, short tests' real_time_packages -short $(grep -P "$real_time" <<<"$short")
	wait
}

run_and_summarize all_groups
