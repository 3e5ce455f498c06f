# Runs "make demo" for scripts/test-fresh.sh.

# try_demo LOG waits until the demo's shop is up, and presses Ctrl-C.
try_demo() (
	local deadline=$((SECONDS + 900)) signal=INT
	set -m
	: >"$1" # an earlier run must not count
	make demo >>"$1" 2>&1 &
	trap 'kill -- -$!; exit 130' INT TERM HUP
	until grep -q 'Try to break it' "$1" || ! kill -0 $! || ((SECONDS > deadline)); do sleep 1; done
	grep -q 'Try to break it' "$1" || signal=TERM # a build that was started in the background ignores Ctrl-C
	kill -$signal -- -$! && wait
	cat "$1"
	grep -q 'Try to break it' "$1"
)
