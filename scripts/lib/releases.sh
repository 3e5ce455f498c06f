# The releases, and which of them get a live upgrade. Source this file at the top of the repository.

# Version 0.1 is versions[0], and its commit is commits[0].
read -r -a commits < <(sed -n 's/^[[:space:]]*Version[0-9]* *= "\(.*\)"$/\1/p' internal/test/compat/frozen/releases.go | xargs)
read -r -a versions < <(sed -n 's/^[[:space:]]*Version\([0-9]\)\([0-9]*\) *= .*/\1.\2/p' internal/test/compat/frozen/releases.go | xargs)
newest=${commits[*]: -1}

# upgraded_versions prints one older version and the newest two. Each release passes the turn on to the next older version. The
# list grows as fast as the turn moves, so the turn returns to version 0.1 whenever the number of releases has doubled.
upgraded_versions() {
	local count=${#versions[@]} round=4
	while ((2 * round <= count)); do round=$((2 * round)); done
	echo "${versions[count - round]}" "${versions[@]: -2}"
}
