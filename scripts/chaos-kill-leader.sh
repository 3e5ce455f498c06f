#!/usr/bin/env bash
# Kills the node that leads, with all that it runs: another must be elected, and
# run what is gone, with the restarts before the election still counted. Then
# starts the node again. Exits with 1 if anything was lost.
#
#   scripts/chaos-kill-leader.sh [--dev DIR] [--bound SECONDS]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/lib/chaos.sh
. scripts/lib/chaos.sh

setup '' "$@"
[ "${#args[@]}" = 0 ] || usage ''
await_voters
if [ "$(query '.cluster.leader | reachable')" = false ]; then # an added node leads
	name=$(query 'first(.nodes[] | select(.voter and .status == "alive").name | select(reachable))')
	on_watched "\"\$0\" raft transfer $name" </dev/null >&2 || fail "cannot make one of ${!cids[*]} the leader"
	recover "$status" '[]' "$(now_ms)" '.cluster.leader | reachable' || true
fi
name=$(leader)
[ -n "${cids[$name]-}" ] || fail "the cluster has no leader, or the leader is not on this machine: '$name'"
lose "$name" leader ".cluster.leader != \"$name\""
report 2 # a worker, and then the leader
