# shellcheck shell=bash disable=SC2016 # $x in jq is jq's own
# What the chaos scripts share: finding the cluster, breaking it, waiting until
# it runs again, and the table at the end. To be sourced.
#
# The cluster is that of docker-compose.yml (COMPOSE_PROJECT_NAME says which), or
# with --dev DIR one of `selfware-node dev --data DIR`.
#
# To measure a recovery precisely, the scripts ask for the status almost without a
# pause, which keeps a core busy. SELFWARE_POLL sets the pause in seconds.

if [ "${BASH_VERSINFO[0]}" -lt 5 ]; then
	echo "$(basename "$0"): this is Bash $BASH_VERSION, and the script needs Bash 5. On a Mac: brew install bash" >&2
	exit 1
fi

export LC_ALL=C # EPOCHREALTIME with a point

bound=60 # seconds in which everything must run again
dev_dir=
args=()         # what is left of the command line
compose=()      # the compose command
declare -A cids=() # container of each node
rows=()
tested=0 # faults that were injected and judged
failed=
status= # the last answer, one line of JSON
took=   # milliseconds that the last recovery took

say() { printf '%s\n' "$*" >&2; }
fail() { say "$(basename "$0"): $*"; exit 1; }

# setup reads the command line and looks at what there is. $1 says how the script
# is called.
setup() {
	local usage=$1
	shift
	while [ $# -gt 0 ]; do
		case "$1" in
		--dev) [ $# -ge 2 ] || usage "$usage"; dev_dir=$2; shift 2 ;;
		--bound) [[ ${2-} =~ ^[0-9]+$ ]] || usage "$usage"; bound=$2; shift 2 ;;
		-*) usage "$usage" ;;
		*) args+=("$1"); shift ;;
		esac
	done
	command -v jq >/dev/null || fail "jq is missing: apt-get install jq, or on a Mac: brew install jq"
	if [ -n "$dev_dir" ]; then
		setup_dev
	else
		setup_compose
	fi
	watch_any
	[ "$(jq "$jq_lib workers | length" <<<"$status")" -gt 0 ] ||
		fail "no worker is running, so there is nothing to test. Apply a tree first, such as examples/compose.yaml"
	settle || fail "the cluster is unhealthy before any fault was injected: $waiting"
	standing=$(list 'map(select(.culprit | not).id)' -c) || fail "the node does not list its problems"
}

usage() { say "usage: $(basename "$0") [--dev DIR] [--bound SECONDS] $1"; exit 2; }

setup_dev() {
	[ -d "$dev_dir/n1" ] || fail "$dev_dir holds no nodes: give the --data of selfware-node dev"
	dev_dir=$(realpath "$dev_dir")
	binary=${SELFWARE_NODE:-bin/selfware-node}
	command -v "$binary" >/dev/null || fail "$binary is missing: make build, or set SELFWARE_NODE"
	local dir
	for dir in "$dev_dir"/n*/; do cids[$(basename "$dir")]=none; done
}

setup_compose() {
	command -v docker >/dev/null || fail "docker is missing"
	if docker compose version >/dev/null 2>&1; then
		compose=(docker compose)
	elif command -v docker-compose >/dev/null; then
		compose=(docker-compose)
	else
		fail "docker-compose is missing"
	fi
	local service id
	for service in $("${compose[@]}" config --services); do
		id=$("${compose[@]}" ps -q "$service") || fail "docker-compose does not answer"
		[ -z "$id" ] || cids[$service]=$id
	done
	[ "${#cids[@]}" -gt 0 ] || fail "no node runs: docker-compose up --build -d"
}

# --- Looking at the cluster ---------------------------------------------------

# watch_loop prints the status, one line for each line read: starting a docker
# exec for every look would take longer than most recoveries.
watch_loop='while read -r _; do "$0" status --json 2>/dev/null | tr -d "\n"; echo; done'

watch() {
	unwatch
	watched=$1
	if [ -n "$dev_dir" ]; then
		coproc WATCH { SELFWARE_DATA=$dev_dir/$watched exec sh -c "$watch_loop" "$binary" 2>/dev/null; }
	else
		coproc WATCH { exec docker exec -i "${cids[$watched]}" sh -c "$watch_loop" selfware-node 2>/dev/null; }
	fi
	# Bash forgets both names when the coprocess ends.
	watch_in=${WATCH[1]} watch_out=${WATCH[0]} watcher=${WATCH_PID}
}

# unwatch ends the loop by closing its input.
unwatch() {
	[ -n "${watcher-}" ] || return 0
	{ exec {watch_in}>&- {watch_out}<&-; } 2>/dev/null || true
	wait "$watcher" 2>/dev/null || true
	watcher=
}

# look asks the watched node for the status, and again if it has gone.
look() {
	status=
	if ! { printf '\n' >&"$watch_in"; } 2>/dev/null || ! read -r -t 15 status <&"$watch_out" 2>/dev/null; then
		sleep 0.2
		watch "$watched"
		return 1
	fi
	[ -n "$status" ]
}

# watch_any watches a node that answers, but none of those in $@.
watch_any() {
	local name deadline=$((SECONDS + 30))
	while [ "$SECONDS" -lt "$deadline" ]; do
		for name in "${!cids[@]}"; do
			[[ " $* " != *" $name "* ]] || continue
			watch "$name"
			if look; then return; fi
		done
		sleep 0.2
	done
	fail "no node answers"
}

now_ms() { local t=${EPOCHREALTIME/./}; printf '%s\n' "${t%???}"; }

# Workers are what the cluster has to keep running: all that ran before. They are
# compared by epoch, which is another for every life.
jq_lib='
def workers: [.trees[].children[] | select(.supervisor | not)];
def of($path): first(workers[] | select(.path == $path));
def unwell($before; $fresh):
	. as $after | $before | workers[] | select(.status == "running") | . as $b
	| ([$after | of($b.path)][0] // {status: "missing"})
	| if .status != "running" then "\($b.path) is \(.status)\(if .reason then " (\(.reason))" else "" end)"
	elif .restarts < $b.restarts or .moves < $b.moves then "\($b.path) has lost its history"
	elif (($fresh | index($b.path)) and .epoch <= $b.epoch) then "\($b.path) has not been started again"
	else empty end;
def changes($before):
	. as $after | [$before | workers[] | . as $b | $after | of($b.path) | select(.epoch > $b.epoch)
		| {path, to: .node, from: $b.node}]
	| [(map(select(.to != .from) | "\(.path) \(.from)->\(.to)") | select(length > 0) | "moved " + join(", ")),
		(map(select(.to == .from) | .path) | select(length > 0) | "restarted " + join(", "))]
	| join("; ") | if . == "" then "-" else . end;
'

# query runs jq on the last status. In it, "reachable" says whether the scripts can reach the node with a name.
query() { jq -r --arg own "${!cids[*]}" "$jq_lib"' def reachable: IN($own | split(" ")[]); '"$1" "${@:2}" <<<"$status"; }

leader() { query '.cluster.leader'; }

# on lists the workers on a node as a JSON array.
on() { query '[workers[] | select(.node == $n and .status == "running") | .path]' -c --arg n "$1"; }

# recover waits until all workers that ran in $1 (a status) run again, those in $2
# (a JSON array) in new lives, and nothing is forgotten; $3 is when it began, $4
# a further condition in jq. It sets took and waiting.
recover() {
	local before=$1 fresh=$2 began=$3 more=${4:-true} now
	waiting='nothing answered'
	while :; do
		if look; then
			now=$(now_ms)
			waiting=$(query '[unwell($before; $fresh)] + (if '"$more"' then [] else ["the cluster has not fully recovered"] end) | join("; ")' \
				--argjson before "$before" --argjson fresh "$fresh") || waiting='the status cannot be read'
			if [ -z "$waiting" ]; then
				took=$((now - began))
				return 0
			fi
		fi
		if [ $(($(now_ms) - began)) -gt $((bound * 1000)) ]; then
			took=
			return 1
		fi
		sleep "${SELFWARE_POLL:-0.02}"
	done
}

has_voters='([.nodes[] | select(.voter and .status == "alive")] | length >= 3)'

# await_voters waits until the cluster can lose a voter. Nodes get their votes a few seconds after they have joined.
await_voters() {
	recover "$status" '[]' "$(now_ms)" "$has_voters" || fail "the cluster needs three voters that are alive, to survive the loss of one"
}

# settle waits until every worker runs, so that what is broken next is seen alone.
settle() {
	local began
	began=$(now_ms)
	while :; do
		if look; then
			waiting=$(query '[workers[] | select(.status | IN("running", "finished", "stopped") | not) | "\(.path) is \(.status)"] | join("; ")') ||
				waiting='the status cannot be read'
			[ -n "$waiting" ] || return 0
		fi
		[ $(($(now_ms) - began)) -le $((bound * 1000)) ] || return 1
		sleep "${SELFWARE_POLL:-0.05}"
	done
}

# --- The list of problems -----------------------------------------------------

unnamed=() # faults that it did not have
standing=  # ids of the problems that it had before the first fault, in JSON

# on_watched runs a line of sh at the watched node; $0 in it is the program.
on_watched() {
	if [ -n "$dev_dir" ]; then
		SELFWARE_DATA=$dev_dir/$watched sh -c "$1" "$binary"
	else
		docker exec -i "${cids[$watched]}" sh -c "$1" selfware-node
	fi
}

# list runs jq on the list of problems; it fails if there is none, or jq gives false.
list() { on_watched '"$0" status --check --json || true' </dev/null 2>/dev/null | jq -ern "input.problems | $1" "${@:2}" 2>/dev/null; }

# named waits until the list has a problem for which $2, a condition in jq, holds; $x in it is $1.
named() {
	local headline deadline=$((SECONDS + 10))
	until headline=$(list "map(select($2))[0].headline" --arg x "$1"); do
		[ "$SECONDS" -lt "$deadline" ] || return 1
		sleep "${SELFWARE_POLL:-0.05}"
	done
	say "  reported problem: $headline"
}

named_node() { named "$1" '.node == $x and (.kind | IN("node_lost", "no_margin", "exclusive_waits"))'; }

# cured waits until the list is empty, and sets waiting. A crash stays in it for up to a window, which
# is a minute by default. It ignores this machine's load and the speed of its disk, which no script changes,
# and the warning about repeated losses of nodes, which stays for an hour.
cured() {
	local deadline=$((SECONDS + bound + 60))
	while :; do
		waiting=$(list 'map(select((.kind | IN("disk_slow", "node_saturated", "interrupted") | not) and (.id | IN($old[]) | not)).headline) | join("; ")' --argjson old "$standing") || waiting='nothing answered'
		[ -n "$waiting" ] || return 0
		[ "$SECONDS" -lt "$deadline" ] || return 1
		sleep 2
	done
}

# --- Breaking it --------------------------------------------------------------

# kill_child kills a process as its node numbers it, and prints when.
kill_child() {
	if [ -n "$dev_dir" ]; then
		now_ms
		kill -9 "$2"
	else
		local asked killed
		asked=$(now_ms)
		killed=$(docker exec "${cids[$1]}" sh -c "date +%s%3N; kill -9 $2") || return
		[[ $killed =~ ^[0-9]{13}$ ]] || killed=$asked # the date of BusyBox has no milliseconds
		printf '%s\n' "$killed"
	fi
}

# node_pid finds the process of a node of dev by its command line.
node_pid() {
	local file words
	for file in /proc/[0-9]*/cmdline; do
		{ mapfile -d '' -t words <"$file"; } 2>/dev/null || continue
		if [[ ${words[1]-} == run && " ${words[*]} " == *" --data $dev_dir/$1 "* ]]; then
			file=${file#/proc/}
			printf '%s\n' "${file%/cmdline}"
			return
		fi
	done
	fail "cannot find the process of node $1: is selfware-node dev --data $dev_dir running?"
}

kill_node() {
	if [ -n "$dev_dir" ]; then
		kill -9 "$(node_pid "$1")"
	else
		docker kill "${cids[$1]}" >/dev/null
	fi
}

# return_node starts a node again that was killed. Dev does so by itself.
return_node() { [ -n "$dev_dir" ] || docker start "${cids[$1]}" >/dev/null; }

# stop_node ends when the node has stopped.
stop_node() {
	if [ -n "$dev_dir" ]; then
		local pid
		pid=$(node_pid "$1")
		kill -TERM "$pid"
		while [ -e "/proc/$pid" ]; do sleep 0.02; done
	else
		"${compose[@]}" stop "$1" >/dev/null 2>&1
	fi
}

# restart_node starts a node again once the list has its absence; it ends with 2 if that never came.
restart_node() {
	local code=0
	stop_node "$1" || return 1
	named_node "$1" || code=2
	return_node "$1" || return 1
	return "$code"
}

# --- What the scripts do ------------------------------------------------------

# row adds a line to the table: what, how, and whether it came back.
row() {
	local result=LOST changed=$waiting
	if [ -n "$took" ]; then
		result="$took ms"
		changed=$(query 'changes($before)' --argjson before "$3")
	else
		failed=1
	fi
	rows+=("$(printf '%-20s  %-30s  %11s  %s' "$1" "$2" "$result" "$changed")")
	say "  $([ -n "$took" ] && printf "back after %s ms" "$took" || printf "NOT back in %s s" "$bound"): $changed"
}

# report prints the table and ends the script. $1 is the number of faults that the script was to test. After an error in
# an expansion, Bash abandons the current command and goes on with the script, despite "set -e".
report() {
	unwatch
	[ "$1" -gt 0 ] || fail "nothing was tested: there was nothing to kill"
	[ "$tested" = "$1" ] || fail "only $tested of $1 faults were tested: see the errors above"
	printf '\n%-20s  %-30s  %11s  %s\n' WHAT INJECTED RECOVERED 'MOVED OR RESTARTED'
	printf '%s\n' "${rows[@]}"
	if [ -n "$failed" ]; then
		printf '\nsomething was lost: see the lines with LOST\n'
		exit 1
	fi
	printf '\nnothing was lost\n'
	[ "${#unnamed[@]}" = 0 ] || fail "the list of problems did not name: ${unnamed[*]}"
	cured || fail "the list of problems is not empty after the recovery: $waiting"
	[ "$standing" = '[]' ] || printf 'not counted, since they were listed before: %s\n' "$standing"
	printf 'the list of problems showed the fault, and is empty after the recovery\n'
	exit 0
}

# crash kills one worker and waits for it.
crash() {
	local path=$1 before node pid restarts began naming
	settle || failed=1
	before=$status
	read -r node pid restarts <<<"$(query 'of($p) | "\(.node) \(.pid) \(.restarts)"' --arg p "$path")"
	[[ $pid =~ ^[1-9][0-9]*$ ]] || fail "no worker $path runs"
	[ -n "${cids[$node]-}" ] || fail "cannot kill $path on $node: this script reaches only ${!cids[*]}"
	say "killing $path (pid $pid on $node)"
	began=$(kill_child "$node" "$pid") || fail "cannot kill pid $pid on $node"
	named "$path" '.culprit and (.path == $x or .path == ($x | sub("/[^/]*$"; "")))' & # it is listed for only 10 s
	naming=$!
	recover "$before" "[\"$path\"]" "$began" "any(workers[]; .path == \"$path\" and .restarts > $restarts)" || true
	row "$path" "kill -9, pid $pid on $node" "$before"
	wait "$naming" || unnamed+=("$path")
	tested=$((tested + 1))
}

# lose kills a node, waits until all it ran runs elsewhere, brings it back, and
# waits until the cluster is whole. One worker crashes before, so that there is a
# restart to remember. $3 is a further condition for the recovery, and $4 a function
# that brings the node back with a new disk.
lose() {
	local name=$1 role=$2 before fresh began naming worker
	watch_any "$name"
	worker=$(query '[workers[] | select(.status == "running" and (.node | reachable))] | (map(select(.node == $n))[0] // .[0]).path // empty' --arg n "$name")
	if [ -z "$worker" ]; then # earlier faults have moved them all to an added node
		worker=$(query 'first(workers[] | select(.status == "running")).path')
		on_watched "\"\$0\" move $worker --to $name" </dev/null >&2 || fail "no worker runs on ${!cids[*]}"
	fi
	crash "$worker"
	settle || failed=1
	before=$status fresh=$(on "$name")
	say "killing $role $name, which runs $(jq -r 'if length > 0 then join(", ") else "nothing" end' <<<"$fresh")"
	began=$(now_ms)
	kill_node "$name"
	named_node "$name" &
	naming=$!
	recover "$before" "$fresh" "$began" "${3:-true}" || true
	row "$role $name" "kill -9 of the node${4:+, new disk}" "$before"
	wait "$naming" || unnamed+=("$name")
	say "starting $name again"
	began=$(now_ms)
	"${4:-return_node}" "$name"
	returned "$name" "$before" "$began"
}

# roll restarts a node, and waits for its workers and then for itself.
roll() {
	local name=$1 before fresh began restart
	watch_any "$name"
	settle || failed=1
	before=$status fresh=$(on "$name")
	say "restarting node $name, which runs $(jq -r 'if length > 0 then join(", ") else "nothing" end' <<<"$fresh")"
	began=$(now_ms)
	restart_node "$name" &
	restart=$!
	recover "$before" "$fresh" "$began" || true
	[ "$fresh" = '[]' ] || row "workers of $name" 'restart of the node' "$before"
	wait "$restart" || { [ $? = 2 ] && unnamed+=("$name"); } || fail "cannot restart node $name"
	returned "$name" "$before" "$began"
}

# returned waits until a node takes part again, by its own answer, and all is well.
returned() {
	local name=$1 before=$2 began=$3 since=$status
	watch "$name"
	recover "$before" '[]' "$began" "any(.nodes[]; .name == \"$name\" and .status == \"alive\")" || true
	row "node $name" 'rejoins the cluster' "${since:-$before}"
	tested=$((tested + 1))
}
