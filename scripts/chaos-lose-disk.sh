#!/usr/bin/env bash
# Kills each node in turn (or those in NODE...), DELETES its data and store volumes,
# and runs `up`. The new node must take the place of the old node in the same cluster,
# and must survive a restart. Exits with 1 if anything was lost. It refuses a cluster
# whose children have volumes, because their data would be deleted.
#
#   scripts/chaos-lose-disk.sh [--bound SECONDS] [NODE...]
# shellcheck disable=SC2016 # $x in jq is jq's own
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=scripts/lib/chaos.sh
. scripts/lib/chaos.sh

# replace_disk removes the container of a killed node with its two volumes, and lets Compose create them again.
replace_disk() {
	local name=$1 volumes said
	mapfile -t volumes < <(docker inspect "${cids[$name]}" |
		jq -r '.[0].Mounts[] | select(.Type == "volume" and (.Destination | IN("/var/lib/selfware", "/var/lib/selfware.store"))).Name')
	[ "${#volumes[@]}" = 2 ] || fail "the data dir and the store of $name are not Docker volumes"
	say "  deleting ${volumes[*]}"
	docker rm -f "${cids[$name]}" >/dev/null
	docker volume rm "${volumes[@]}" >/dev/null
	said=$("${compose[@]}" up -d --no-recreate 2>&1) || fail "cannot start $name again: $said"
	cids[$name]=$("${compose[@]}" ps -q "$name")
}

setup '[NODE...]' "$@"
[ -z "$dev_dir" ] || fail "cannot use --dev: this fault needs the cluster of docker-compose.yml"
on_watched '"$0" volumes --json' </dev/null | jq -e 'length == 0' >/dev/null ||
	fail "children of this cluster may have volumes, which this script would delete: see selfware-node volumes"
[ "${#args[@]}" -gt 0 ] || mapfile -t args < <(printf '%s\n' "${!cids[@]}" | sort)
for name in "${args[@]}"; do
	[ -n "${cids[$name]-}" ] || fail "there is no node $name; there are: ${!cids[*]}"
done
await_voters
members='[.cluster.id, ([.nodes[] | select(.status != "left") | [.name, .status]] | sort)]'
same_cluster="$members == $(query "$members" -c) and $has_voters"
for name in "${args[@]}"; do
	lose "$name" node true replace_disk
	[ -z "$failed" ] || report "$tested" # another lost disk could destroy the cluster
	recover "$status" '[]' "$(now_ms)" "$same_cluster" || fail "$name has not taken its place in the cluster again: $waiting"
	roll "$name"
	[ -z "$failed" ] || report "$tested"
	await_voters
done
report $((3 * ${#args[@]})) # for each node: a worker, the disk, and a restart
