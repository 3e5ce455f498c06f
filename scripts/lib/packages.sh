# What scripts/test.sh and scripts/test-ci.sh share: the ways in which they run tests. Source it after groups.sh.

tools=$PWD/bin/tools
# Fewer garbage collections save the compiler and the property tests a third of their time.
export GOGC=400 GOMEMLIMIT=1GiB
# No test needs debug information, and linking is much quicker without it.
export GOFLAGS="-ldflags=-w $GOFLAGS"

build() {
	$go build -o "$tools/" ./cmd/selfware-node ./internal/test/testcache && make --no-print-directory GO="$go" bin/tools/gotestsum
}

# go_test ARGUMENTS... runs tests, and keeps their times beside the group's log. Lint runs vet. The time limit is for one package,
# and includes waiting for an idle core.
go_test() { TEST_JSON=$PWD/${log%.log}.json ${wrapper-} "$PWD/scripts/go-test.sh" -vet=off -timeout 20m "$@"; }

# cached_test ARGUMENTS... takes results from Go's cache. It refuses a package that may depend on what the cache cannot see.
cached_test() {
	local unsafe
	unsafe=$("$tools/testcache" uncached $(printf '%s\n' "$@" | grep /)) || return
	[ -z "$unsafe" ] || { echo "FAILED: these packages must always run, so give them to uncached_test: $unsafe" && return 1; }
	wrapper="$tools/testcache run" go_test "$@"
}

# uncached_test ARGUMENTS... always runs its tests.
uncached_test() { SELFWARE_TEST_BIN=$tools/selfware-node go_test -count=1 "$@"; }

# real_test ARGUMENTS... is uncached_test for tests that start nodes, which must collect garbage as a user's nodes do.
real_test() { uncached_test -exec 'env -u GOGC -u GOMEMLIMIT' "$@"; }

# named_tests PACKAGE TEST... runs these tests of a package. It fails if one of them does not exist.
named_tests() {
	local name names="${*:2}"
	real_test -parallel 4 -run "^(${names// /|})\$" "$1" || return
	for name in "${@:2}"; do
		grep -q -F "\"Test\":\"$name\"" "${log%.log}.json" || { echo "FAILED: $1 has no test $name" && return 1; }
	done
}

# lower_priority lets this shell and its children run only when a core is idle. Mere niceness is not enough:
# the kernel would still take their core for busy, and crowd the nodes onto the other.
lower_priority() {
	local shell=$BASHPID
	chrt --idle --pid 0 "$shell" 2>/dev/null || renice -n 19 "$shell" >/dev/null
}
