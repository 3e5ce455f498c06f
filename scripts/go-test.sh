#!/usr/bin/env bash
# "go test" for every suite. It lists the failed and the skipped tests, and scripts/lib/skips.sh judges the skips. If TEST_JSON
# names a file, the time of each test stays there: see "bin/tools/gotestsum tool slowest".
#
#   scripts/go-test.sh ARGUMENTS...
set -u
top=$(cd "$(dirname "$0")/.." && pwd)
# shellcheck source=scripts/lib/skips.sh
. "$top/scripts/lib/skips.sh"

json=${TEST_JSON-} format=pkgname
if [ -z "$json" ]; then json=$(mktemp) && trap 'rm -f "$json"' EXIT; fi
if [[ " $* " == *' -v '* || " $* " == *' -bench '* ]]; then format=standard-verbose; fi
[ -x "$top/bin/tools/gotestsum" ] || make -s -C "$top" bin/tools/gotestsum || exit 1
"$top/bin/tools/gotestsum" --format $format --format-icons text --hide-summary "${TEST_HIDE-none}" --jsonfile "$json" \
	--raw-command -- "${GO:-go}" test -json "$@" || exit 1
judge_skips "$json"
