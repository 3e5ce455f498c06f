# SECONDS PACKAGE... installs packages of the distribution.
take_lock "$1"
shift
# The packages may come from a source that still works. For a source that it cannot reach, apt-get only warns.
update_error=
if ! with_apt_lock apt-get update -q || grep -Eq '^(W|E|Err):' "$work/log"; then
	update_error=$(printf '\nBefore that, apt-get update reported:\n' && tail -n 12 "$work/log")
fi
apt_install -- "$@" || fail "$(tail -n 12 "$work/log")$update_error"
