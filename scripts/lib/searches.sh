# Lets scripts/test-ci.sh skip a search that has passed on the same code. A search has fixed seeds and runs on no real clock, so
# it would give the same result again. Source this file after groups.sh.

# This folder has a file for each search that passed when it last ran. All checkouts share it, like Go's cache of test results.
search_passes=${XDG_CACHE_HOME:-$HOME/.cache}/selfware/searches

# hash_search FOLDER... prints a checksum of these folders, and of the project's packages that their code or tests import.
# It also covers the scripts, the modules, Go's version and the variables that set the size of a search.
hash_search() (
	set -o pipefail
	{
		$go list -deps -test -f '{{if and .Module .Module.Main}}{{.Dir}}{{end}}' "$@" | cut -c "$((${#PWD} + 2))-" |
			xargs -d '\n' sh -c 'find scripts go.* "$@" -type f -print0' sh | LC_ALL=C sort -z -u | xargs -0 sha256sum &&
			$go version && echo "${SELFWARE_SEEDS-},${SELFWARE_DAYS-}"
	} | sha256sum
)

# search NAME FOLDERS COMMAND... is like "group", for a command that runs only the packages in FOLDERS. It is never skipped
# in "make test-all", or if it was chosen by name.
search() {
	local name=$1 pass=$search_passes/$(file_name "$1") contents
	is_chosen "$name" || return 0
	contents=$(hash_search $2) || contents=
	if [ -z "$only${SELFWARE_TEST_ALL-}" ] && [ -n "$contents" ] && [ "$(cat "$pass" 2>/dev/null)" = "$contents" ]; then
		skip_group "$name" 'unchanged since it passed; ONLY with its name runs it again'
		return
	fi
	rm -f "$pass"
	group "$name" "${@:3}" || return
	if [ "$(hash_search $2)" = "$contents" ]; then mkdir -p "$search_passes" && echo "$contents" >"$pass"; fi
}
