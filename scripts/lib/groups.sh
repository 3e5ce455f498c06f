# What the scripts behind "make test" and the other suites share: running a group of tests, and the summary.
# The caller sets "only" to a part of the names of the groups to run, and "logs" to a folder.

go=${GO:-go}
mkdir -p "$logs" && rm -f "$logs"/{failed,inconclusive,skipped,finished,matched} || exit 2
# Every group builds with the flags of a release, so that all share one build cache.
export CGO_ENABLED=0 GOFLAGS="-trimpath ${GOFLAGS-}"
export PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin"

is_chosen() { [[ $1 == *"$only"* ]]; }
is_root() { [ "$(id -u)" = 0 ]; }
has() { command -v "$1" >/dev/null; }
file_name() { echo "${1//[^a-zA-Z0-9]/-}"; }

# group NAME COMMAND... runs a command, and prints a line with its result and its time. If the command
# fails, its output is printed too, and the function fails.
group() {
	local name=$1 log=$logs/$(file_name "$1").log began=$SECONDS result=ok
	shift
	is_chosen "$name" || return 0
	touch "$logs/matched"
	"$@" >"$log" 2>&1 </dev/null || result=FAILED
	# make hides the exit code of an inconclusive run, so its last lines tell.
	if [ "$result" = FAILED ] && tail -n 3 "$log" | grep -q 'INCONCLUSIVE: '; then result=inconclusive; fi
	[ "$result" = ok ] || echo "[$name]" >>"$logs/${result,,}"
	skipped_tests "$log" >>"$logs/skipped"
	{
		[ "$result" = ok ] || printf '\n== %s\n%s\n\n' "$name" "$(failure_output "$log")"
		printf '%-6s %4d s  %-37s %s\n' "$result" $((SECONDS - began)) "$name" "$(last_figures "$log")"
	} | flock "$logs" cat # two groups may finish at the same time
	[ "$result" = ok ]
}

# skip_group NAME REASON lists a group as skipped.
skip_group() {
	if is_chosen "$1"; then printf '%s\tthe group "%s"\n' "$2" "$1" >>"$logs/skipped"; fi
}

# last_figures LOG prints the line in which a group sums up what it did.
last_figures() { grep -E '^[0-9]+ (traces|states|mutants|of [0-9]+ caught)|^exact replay|^DONE |^[0-9]+ min [0-9]+ s: ' "$1" | tail -n 1; }

# failure_output LOG prints a log without the tests that passed or were skipped.
failure_output() { sed -e '/^=== Skipped/,/^$/d' -e '/^=== SKIP: /,/^$/d' -e '/^\(ok\|PASS\|EMPTY\) /d' "$1"; }

# skipped_tests LOG prints the reason and the name of each test in gotestsum's list of skipped tests.
skipped_tests() {
	awk '
		function flush() { if (name != "") print (reason == "" ? "no reason given" : reason) "\t" name; name = reason = "" }
		/^=== SKIP: / { flush(); name = $3 " " $4; next }
		/^(=== |DONE )/ { flush() }
		name != "" && sub(/^ +[a-z0-9_]+\.go:[0-9]+: /, "") { reason = $0 }
		END { flush() }' "$1"
}

# run_and_summarize FUNCTION runs the groups, lists what was skipped, and exits with 1 if a group failed, or with 3 if one was
# inconclusive.
run_and_summarize() {
	set -m # the groups form one process group, so that an interrupt ends all of them
	{
		"$1"
		touch "$logs/finished"
	} &
	trap 'kill -- -$!; exit 130' INT TERM HUP
	wait
	[ -e "$logs/finished" ] || echo '[the run was cut short]' >>"$logs/failed"
	if [ -s "$logs/skipped" ]; then
		printf '\nSkipped:\n'
		sort -u "$logs/skipped" | awk -F '\t' '
			/^needs (make |a run without -short)/ { longer++; next }
			$1 != reason { reason = $1; print "  " reason }
			{ print "      " $2 }
			END { if (longer) print "  " longer " tests of longer suites; \"make help\" lists these suites" }'
	fi
	printf '\n%d min %d s: ' $((SECONDS / 60)) $((SECONDS % 60))
	if [ -e "$logs/failed" ]; then
		echo "FAILED: $(tr '\n' ' ' <"$logs/failed")"
		exit 1
	elif [ -e "$logs/inconclusive" ]; then
		echo "INCONCLUSIVE: the machine was too busy for $(tr '\n' ' ' <"$logs/inconclusive")"
		exit 3
	elif [ ! -e "$logs/matched" ]; then
		echo "no group ran${only:+; check the name \"$only\" against the groups in $0}"
		exit 2
	fi
	echo 'all groups passed'
}
