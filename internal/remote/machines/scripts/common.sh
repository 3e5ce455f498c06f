# This runs before each of the other scripts, as root.
set -eu
umask 022
data=/var/lib/selfware
work=/var/cache/selfware
unset SELFWARE_API SELFWARE_CLUSTER SELFWARE_TOKEN

fail() { echo "$*" >&2; exit 1; }
fail_as_busy() { echo busy; fail "$@"; }
has() { command -v "$1" >/dev/null; }
digest() { sha256sum <"$1" | cut -d ' ' -f 1; }
boot_id() { cat /proc/sys/kernel/random/boot_id; }
running_binary() { echo "/proc/$(systemctl show -P MainPID selfware-node)/exe"; }

# The drop-in with the node's memory reserve has a low number, so that an administrator's own drop-ins override it.
reserve_file() { echo "/etc/systemd/system/$1.d/10-selfware-memory.conf"; }
reserve_mib=256

# take_lock SECONDS waits for an earlier script, which goes on after its connection is lost.
take_lock() {
	deadline=$(($(date +%s) + $1))
	mkdir -p "$work"
	exec 9>"$work/lock"
	flock -w "$1" 9 || fail_as_busy "another installation is still running on this machine"
}

# logged COMMAND... sends the output to a file, so that a lost connection cannot kill the command halfway.
logged() { "$@" >"$work/log" 2>&1 </dev/null 9>&-; }
fail_with_log() { fail "$(tail -n 12 "$work/log")"; }

# with_apt_lock COMMAND... repeats the command while apt is busy, as it is on a machine that has just been created.
with_apt_lock() {
	until logged env DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 "$@"; do
		grep -Eq 'Could not get lock|locked by another' "$work/log" || return 1
		[ "$(date +%s)" -lt "$deadline" ] || fail_as_busy "$(tail -n 12 "$work/log")"
		sleep 2
	done
}

apt_install() {
	# apt refuses to work after dpkg was interrupted.
	[ -z "$(ls /var/lib/dpkg/updates)" ] || with_apt_lock dpkg --force-confold --configure -a || return 1
	with_apt_lock apt-get install -q -y --no-install-recommends --no-remove -o Dpkg::Options::=--force-confold "$@"
}
