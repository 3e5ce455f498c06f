# The commits of the releases, oldest first. Source this file at the top of the repository.

read -r -a commits < <(sed -n 's/^[[:space:]]*Version[0-9]* *= "\(.*\)"$/\1/p' internal/test/compat/frozen/releases.go | xargs)
newest=${commits[*]: -1}
