#!/bin/sh
# All of the simulation, and the figures of what it simulated; a few seeds twice, exactly;
# of a failure, everything, and once more at the end what was wrong.
set -u
log=$(mktemp)
wrong=
trap 'rm -f "$log"' EXIT
"${GO:-go}" test -count=1 -timeout 20m -v ./internal/test/simtest >"$log" 2>&1
code=$?
if [ "$code" -ne 0 ]; then
	grep -v -e '^ *=== ' -e '^ *--- PASS' -e '^ *--- SKIP' "$log"
	wrong=$(grep -m 5 -e 'FAILED: ' -e '^panic: ' "$log" | cut -c 1-500)
fi
grep -e ' simulated ' -e '^ok' "$log"
if ! "${GO:-go}" run ./internal/test/simtest/overlay -seeds 4 >"$log" 2>&1; then
	code=1
	cat "$log"
else
	tail -n 1 "$log"
fi
[ -z "$wrong" ] || printf '%s\n' "$wrong"
exit "$code"
