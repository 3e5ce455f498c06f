# SECONDS PACKAGE... installs packages of the distribution.
take_lock "$1"
shift
with_apt_lock apt-get update -q || true # the packages may come from a source that still works
apt_install -- "$@" || fail_with_log
