#!/usr/bin/env bash
# Runs all groups of tests, even after one has failed, with a line for each; the last line
# says which have failed. What a group said is printed if it failed, and stays in bin/test.
#
#   scripts/test-all.sh [part of a group's name]
#
# Two groups run at a time: one with real processes, which mostly waits, and one that
# computes, with the processor time that the other leaves: it disturbs nobody who measures
# time.
set -u
go=${GO:-go}
only=${1-}
logs=bin/test
rm -rf "$logs" && mkdir -p "$logs" || exit 2
# All is built in one way, that of the release: what one group has compiled no other compiles.
export CGO_ENABLED=0 GOFLAGS="-trimpath ${GOFLAGS-}"

# group runs a command and tells what came of it.
group() {
	local name=$1 log=$logs/${1//[^a-zA-Z0-9]/-}.log began=$SECONDS result=ok
	shift
	[[ $name == *"$only"* ]] || return 0
	"$@" >"$log" 2>&1 </dev/null || result=FAILED
	[ "$result" = ok ] || echo "[$name]" >>"$logs/failed"
	{
		[ "$result" = ok ] || printf '\n== %s\n%s\n\n' "$name" "$(grep -v -e '^ok ' -e 'no test files' "$log")"
		printf '%-6s %4d s  %-32s %s\n' "$result" $((SECONDS - began)) "$name" "$(figures "$log")"
	} | flock "$logs" cat # as a whole, for two groups may tell at a time
}

# figures are what commands that look for something say last.
figures() { grep -E '^[0-9]+ (traces|states|of [0-9]+ caught)|^exact replay' "$1" | tail -n 1; }

# Packages whose tests start processes. Those that measure time on clusters run by themselves.
processes='/(runner|keeper|node|bench|cmd/.*|examples/.*|jepsen-lite/.*)$'
alone='/(internal/test/e2e|internal/test/compat|internal/test/lint|internal/test/simtest|jepsen-lite)$'
# Lint has vetted them.
run="$go test -vet=off -timeout 20m"

with_processes() { $run -p 3 $($go list ./... | grep -v -E "$alone" | grep -E "$processes"); }
without() { $run $($go list ./... | grep -v -E "$alone" | grep -v -E "$processes"); }

# Under the race detector are packages with goroutines or locks (placement and spec have none),
# and of supervisor the tests of what has them, its library. Not those that simulate nodes in
# bubbles of testing/synctest: with go1.26.8 the detector's own runtime crashed in one (SIGSEGV,
# no goroutine of ours running). "make race" has all. Nor tests with one goroutine that fill a
# limit or play long against a reference, or recorded logs.
race() (
	export CGO_ENABLED=1
	$run -short -race -skip 'Limit|AgainstReference|LevelZero' ./supervisor/breaker ./supervisor/health ./fsm ./link &&
		$run -short -race -run 'Local|Component|Example' ./supervisor
)

# Scopes in which nodes act alone are explored whole, of the others the nearest states:
# docs/testing.md says why so many.
explore() (
	$go build -o "$logs/explore" ./internal/test/explore && export GOGC=400 &&
		"$logs/explore" -quiet alone && "$logs/explore" -quiet -limit 1000
)

# Half of the image's time is disk and network. The end-to-end tests build it again, from
# docker's cache, and tell what is wrong with it.
image() { timeout 10m scripts/build-base-images.sh && timeout 10m docker build -q .; }

waiting() {
	group 'processes' with_processes
	group 'three nodes, docker-compose' $run -count=1 -parallel 3 ./internal/test/e2e
	group 'cgroup limits' make --no-print-directory test-cgroup ONLY=
	group 'two versions in one cluster' $run -count=1 -v ./internal/test/compat
	group 'five nodes under faults' $run -count=1 ./jepsen-lite
}

computing() {
	renice -n 19 "$BASHPID" >/dev/null
	group 'lint' make --no-print-directory lint
	group 'packages' without
	group 'race detector' race
	group 'OTP' $go run ./internal/test/otp -traces 100000
	group 'exploration' explore
	group 'simulation' scripts/test-simulation.sh
	group 'seeded bugs, three at random' $go run ./internal/test/bug/hunt -n 3
}

all() {
	[ -n "$only" ] || image >/dev/null 2>&1 &
	group 'build' $go build ./...
	computing &
	waiting
	wait
}

set -m # all that is started is one process group, which an interrupt ends
all &
trap 'kill -- -$!; exit 130' INT TERM
wait
printf '\n%d min %d s: ' $((SECONDS / 60)) $((SECONDS % 60))
if [ -e "$logs/failed" ]; then
	echo "FAILED: $(tr '\n' ' ' <"$logs/failed")"
	exit 1
fi
echo 'all groups passed'
