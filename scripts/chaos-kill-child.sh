#!/usr/bin/env bash
# Kills every worker that runs (or those in PATH...), one after another, and
# prints how long each took to run again. Exits with 1 if one was lost.
#
#   scripts/chaos-kill-child.sh [--dev DIR] [--bound SECONDS] [PATH...]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/lib/chaos.sh
. scripts/lib/chaos.sh

setup '[PATH...]' "$@"
if [ "${#args[@]}" = 0 ]; then
	while read -r path node; do
		if [ -n "${cids[$node]-}" ]; then
			args+=("$path")
		else
			say "leaving out $path: this script cannot reach its node $node"
		fi
	done < <(query 'workers[] | select(.status == "running") | "\(.path) \(.node)"')
fi
for path in "${args[@]}"; do
	crash "$path"
done
report "${#args[@]}"
