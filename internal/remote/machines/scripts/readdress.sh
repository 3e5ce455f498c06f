# SECONDS BINARY ARGUMENT... stops the node, repeats its init command, and starts it again, even if init has failed.
take_lock "$1"
seconds=$1
shift
logged systemctl stop selfware-node || fail_with_log
failure=$("$@" --data "$data" 2>&1 >/dev/null) && failure= || failure="init has failed: $failure"
logged timeout "$seconds" systemctl start selfware-node || fail "$(journalctl -u selfware-node -n 8 -o cat --no-pager)"
[ -z "$failure" ] || fail "$failure"
