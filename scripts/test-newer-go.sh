#!/usr/bin/env bash
# Runs "make demo" and "make test" with a newer Go than go.mod asks for, because users build with the Go that they have.
# The go command downloads that version. The output of each step stays in bin/test-newer-go.
#
#   scripts/test-newer-go.sh VERSION
set -u
export GOTOOLCHAIN=${1:?name a version of Go, such as go1.27.3}
only= logs=bin/test-newer-go
# shellcheck source=scripts/lib/groups.sh
. scripts/lib/groups.sh
# shellcheck source=scripts/lib/demo.sh
. scripts/lib/demo.sh

# The tests have the size that a user gets, also under "make test-all".
unset SELFWARE_TEST_ALL

check_built_version() { $go version bin/selfware-node | grep -w -F "$GOTOOLCHAIN"; }

all_groups() {
	group "download $GOTOOLCHAIN" $go version || return
	group 'make demo' try_demo "$logs/demo.out"
	group "the demo was built with $GOTOOLCHAIN" check_built_version
	group 'make test' make --no-print-directory GO="$go" ONLY= test
	cat bin/test/skipped >>"$logs/skipped"
}

run_and_summarize all_groups
