# Lets scripts/test-all.sh skip a suite that has passed on the same files. Source it after groups.sh.
# It compares the contents of the files, so a pass still counts after a commit, an amend or a rebase.

# This folder has a file for each suite that passed when it last ran. Outside a git checkout there is no folder.
passes=
if [ -e .git ]; then passes=$(git rev-parse --git-common-dir) && passes+=/test-all && mkdir -p "$passes" || passes=; fi

# All passes are forgotten before the first suite, so that a forced run can be continued with ALL=1.
if [ -n "$passes" ] && [ -n "${FORCE-}" ]; then rm -f "$passes"/*"$(file_name "$only")"*; fi

# for_files COMMAND... runs a command on the tracked and untracked files that match the array "paths".
# A deleted file prints nothing, whether or not the deletion is committed.
for_files() {
	git ls-files -z --cached --others --exclude-standard -- "${paths[@]}" | LC_ALL=C sort -z -u | xargs -0 "$@" -- 2>/dev/null
}

# hash_contents covers the files, Go's version, the suite's row, and the functions that this shell read when it started.
hash_contents() { { for_files sha256sum; for_files stat -c '%a %n'; $go version; echo "$row"; declare -f; } | sha256sum; }

# hash_times also changes if a file is edited and then changed back.
hash_times() { for_files stat -c '%.Y %n' | sha256sum; }

describe_commit() {
	echo "commit $(git rev-parse --short HEAD)$(git --no-optional-locks status --porcelain | sed -n '1c\ with uncommitted changes')"
}

# wants_every_row reports whether the rows that are not due run too.
wants_every_row() { [ -n "${ALL-}${FORCE-}$only" ]; }

# has_turn is false if the current row has a turn, and this release is not one of its releases. The commits come from releases.sh.
has_turn() { [ -z "${turn-}" ] || ((${#commits[@]} % 3 == turn)); }

# has_changed is true if the files that match the array "paths" differ from the newest release, or if git cannot tell. Go's
# comments and the imports of our own packages do not count, because a moved package changes them everywhere.
has_changed() {
	local changes
	changes=$(git diff -I '^\s*//( .*)?$' -I '^\s*"github.com/selfware/[^"]*"$' "$newest" -- "${paths[@]}" 2>/dev/null) || return 0
	grep -q -E '^(@@|Binary|new file|deleted file) ' <<<"$changes" || [ -n "$(git ls-files --others --exclude-standard -- "${paths[@]}")" ]
}

is_due() { wants_every_row || { has_turn && has_changed; }; }

# suite NAME MINUTES PACKAGES PATHS [COMMAND...] runs a row of suite-table.sh, unless it is not due or has passed on the same
# files. The caller defines run_suite NAME [COMMAND...].
suite() {
	local name=$1 row="$3 ${*:5}" pass=$passes/$(file_name "$1") paths times contents commit
	[ -n "$4" ] || return 0
	read -r -a paths <<<"${4//$'\n'/ }"
	is_chosen "$name" || return 0
	is_due || { skip_group "$name" 'not due for this release; ALL=1 runs it'; return; }
	[[ $4 == :* ]] || paths+=(go.mod go.sum) # patterns that only exclude files already cover these
	set -- "$name" run_suite "$name" "${@:5}"
	[ -n "$passes" ] || { group "$@"; return; }
	times=$(hash_times) contents=$(hash_contents) commit=$(describe_commit)
	if [ "$(head -n 1 "$pass" 2>/dev/null)" = "$contents" ]; then
		touch "$logs/matched"
		skip_group "$name" "unchanged since it passed on $(tail -n 1 "$pass"); FORCE=1 runs it again"
		return
	fi
	rm -f "$pass"
	group "$@" || return
	if [ "$(hash_times)" = "$times" ]; then
		printf '%s\n' "$contents" "$commit" >"$pass"
	else
		echo "Files changed while \"$name\" ran, so it will run again next time."
	fi
}
