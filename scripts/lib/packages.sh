# What scripts/test.sh and scripts/test-ci.sh share: how they divide the tests, and how they run them. Source it after groups.sh.

tools=$PWD/bin/tools
export SELFWARE_TEST_BIN=$tools/selfware-node
# Fewer garbage collections save the compiler and the property tests a third of their time.
export GOGC=400 GOMEMLIMIT=1GiB
# No test needs debug information, and linking is much quicker without it.
export GOFLAGS="-ldflags=-w $GOFLAGS"

# Packages whose tests start processes or depend on real time, as a pattern for grep -P.
real_time='^\./(internal/(process|relay|server|node|cli(?!/simulate))|api|node|examples|cluster/raftnet|cluster/raftstore)(/|$)'

# product_packages lists the packages that have tests, without the test tools.
product_packages() {
	$go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./... |
		sed 's|^github.com/selfware/selfware|.|' | grep -v -E '^\./(internal/test|jepsen-lite)(/|$)'
}

# packages_with_locks lists the product packages whose own code has a mutex, and internal/cli, whose tests run all commands.
packages_with_locks() {
	local package
	for package in $(product_packages); do
		if [ "$package" = ./internal/cli ] || grep -q -E --exclude='*_test.go' 'sync\.(RW)?Mutex' "$package"/*.go; then echo "$package"; fi
	done
}

# is_test_all reports whether "make test-all" runs this script.
is_test_all() { [ -n "${SELFWARE_TEST_ALL-}" ]; }

# How long the tests of one package may take. That includes waiting for an idle core.
time_limit=20m
if is_test_all; then time_limit=60m; fi

# go_test ARGUMENTS... runs tests, and keeps their times beside the group's log. Lint runs vet.
go_test() {
	TEST_JSON=${log%.log}.json TEST_HIDE=${hidden-none} scripts/go-test.sh -vet=off ${count--count=1} -timeout "$time_limit" "$@"
}

# real_test ARGUMENTS... is go_test for tests that start processes. Those must collect garbage as a user's do.
# Without cgo, the programs that a test builds come from the same build cache under the race detector too.
real_test() { go_test -exec 'env -u GOGC -u GOMEMLIMIT CGO_ENABLED=0' "$@"; }

build() {
	$go build -o "$SELFWARE_TEST_BIN" ./cmd/selfware-node && make --no-print-directory GO="$go" bin/tools/gotestsum
}

real_time_packages() { real_test -p 3 -parallel 4 "$@"; }

# other_packages_with_locks lists the packages of the group "race detector, others". The tests of simulate have
# no goroutines, and those of supervisor and fsm have few.
other_packages_with_locks() { packages_with_locks | grep -v -P "$real_time|^\./(internal/cli/simulate|supervisor|supervisor/core|fsm)$"; }

# lower_priority lets this shell and its children run only when a core is idle. Mere niceness is not enough:
# the kernel would still take their core for busy, and crowd the nodes onto the other.
lower_priority() {
	local shell=$BASHPID
	chrt --idle --pid 0 "$shell" 2>/dev/null || renice -n 19 "$shell" >/dev/null
}

# race_packages lists the packages whose short tests "make test-ci" repeats under the race detector. It also runs their long tests.
race_packages() { packages_with_locks | grep -P "$real_time"; other_packages_with_locks; }

# The tests on real nodes that "make test" runs: a lost leader, a deploy with a rollback, a container, a backup with a restore,
# and the stored data of the last release.
everyday_e2e='^Test(Kills|BrokenDeployIsRolledBack|Images|BackupIsRestoredAfterItsHomeIsLost)$'
everyday_compat='^TestStored/^newest$/^blog$'
