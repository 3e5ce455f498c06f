#!/usr/bin/env bash
# What "make test" runs. Every group runs, even after another has failed, and prints one line. The
# end of the output lists what was skipped and what failed. Each group's output stays in bin/test.
#
#   scripts/test.sh [part of a group's name]
#
# Two groups run at a time. One starts real processes and mostly waits. The other only computes, at
# the lowest priority, so that it does not delay a node.
set -u
only=${1-}
logs=bin/test
# shellcheck source=scripts/lib/groups.sh
. scripts/lib/groups.sh

tools=$PWD/bin/tools
export SELFWARE_TEST_BIN=$tools/selfware-node

# Packages whose tests start processes or depend on real time.
real_time='^\./(runner|keeper|node|relay|bench|cmd/selfware-node|examples|cluster/raftnet|cluster/raftstore|api)(/|$)'

# product_packages [TEMPLATE] lists the packages with tests, without the test tools. With a template of
# "go list", it lists only those for which the template prints "yes".
product_packages() {
	$go list -f "{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}} ${1-yes}{{end}}" ./... |
		sed -n 's|^github.com/selfware/selfware\([^ ]*\) yes.*|.\1|p' | grep -v -E '^\./(internal/test|jepsen-lite)(/|$)'
}

# go_test ARGUMENTS... is "go test" with a summary of failed and skipped tests. Lint has run vet.
go_test() { "$tools/gotestsum" --format pkgname --format-icons text -- -vet=off -count=1 -timeout 20m "$@"; }

build() {
	$go build -o "$SELFWARE_TEST_BIN" ./cmd/selfware-node && GOBIN=$tools $go install gotest.tools/gotestsum@v1.13.0
}

real_time_packages() { go_test -p 3 $(product_packages | grep -E "$real_time"); }
other_packages() { go_test $(product_packages | grep -v -E "$real_time") ./internal/test/compat/frozen/... ./internal/test/leasemodel; }

# Scopes in which nodes act alone are explored completely, the others to their nearest 1,000 states.
# docs/testing.md says why that is enough.
explore() (
	$go build -o "$tools/explore" ./internal/test/explore && export GOGC=400 &&
		"$tools/explore" -quiet alone && "$tools/explore" -quiet -limit 1000
)

has_docker() { timeout 10 docker info >/dev/null 2>&1; }

# Half of the time for the image is disk and network, so it is built early. The end-to-end tests
# build it again from Docker's cache, and report any error.
build_image() { timeout 10m scripts/build-base-images.sh && timeout 10m docker build -q .; }

waiting_groups() {
	group 'packages with processes' real_time_packages
	group 'three nodes, docker-compose' go_test -parallel 6 ./internal/test/e2e
	group 'two versions in one cluster' go_test ./internal/test/compat
	if is_root; then
		group 'five nodes under faults' go_test ./jepsen-lite
	else
		skip_group 'five nodes under faults' 'needs root'
	fi
}

computing_groups() {
	renice -n 19 "$BASHPID" >/dev/null
	group 'lint' make --no-print-directory lint
	group 'other packages' other_packages
	group 'simulation' scripts/test-simulation.sh
	group 'exploration' explore
	if has erlc; then
		group 'OTP' $go run ./internal/test/otp -traces 100000 -seed 1
	else
		skip_group 'OTP' 'needs Erlang'
	fi
}

all_groups() {
	if [ -z "$only" ] && has_docker; then build_image >/dev/null 2>&1 & fi
	only='' group 'build' build
	[ ! -e "$logs/failed" ] || return
	computing_groups &
	waiting_groups
	wait
}

run_and_summarize all_groups
