#!/usr/bin/env bash
# Types "make demo" and "make test" in a minimal Debian that has only Go and make, as a newcomer would. Run it as root on Debian,
# in a git checkout. The output of each step stays in bin/test-fresh.
#
# Root and an ordinary user get a Debian each, and begin with empty build caches. After the demo, the user gets root's cache,
# so the two runs of "make test" show its time without and with caches. Go's modules come from this machine's module cache.
set -u
only= logs=bin/test-fresh
# shellcheck source=scripts/lib/groups.sh
. scripts/lib/groups.sh
# shellcheck source=scripts/lib/apt.sh
. scripts/lib/apt.sh
# shellcheck source=scripts/lib/demo.sh
. scripts/lib/demo.sh

work=$(mktemp -d /var/tmp/selfware-fresh.XXXXXX) || exit 2
trap 'rm -rf --one-file-system "$work"' EXIT

build_roots() (
	set -o pipefail
	release=$(. /etc/os-release && echo "$VERSION_CODENAME") root=$work/root
	apt-config dump Acquire >"$work/apt.conf" # the way to this machine's mirror
	print_sources "$release" | unshare --mount mmdebstrap --mode=root --variant=minbase --include=make --aptopt="$work/apt.conf" "$release" "$root" - &&
		mkdir -p "$root"/{usr/local/go,modules,selfware,outside} &&
		cp /etc/hosts "$root/etc" &&
		git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C "$root/selfware" &&
		cp -a "$root" "$work/newcomer" &&
		chroot "$work/newcomer" sh -ec 'useradd -m newcomer; chown -R newcomer: /selfware'
)

# enter_root ROOT GOROOT MODULES USER SCRIPT runs in new namespaces. It uses pivot_root, because containers cannot start in a chroot.
enter_root() {
	mount --bind "$1" "$1"
	cd "$1"
	mount --bind -o ro "$2" usr/local/go
	mount --bind -o ro "$3" modules
	mount --rbind /dev dev
	mount --rbind /sys sys
	mount -t proc proc proc
	pivot_root . outside
	umount -l /outside
	cd /selfware
	setpriv --reuid "$4" --regid "$4" --init-groups --reset-env \
		bash -c "export PATH=\$PATH:/usr/local/go/bin GOPROXY=file:///modules GOSUMDB=off GOTOOLCHAIN=local; $5"
}

# run_as USER SCRIPT runs a script in that user's Debian. All its processes end with it.
run_as() {
	unshare --mount --pid --kill-child bash -ec "$(declare -f enter_root); enter_root \"\$@\"; exit" bash \
		"$work/$1" "$($go env GOROOT)" "$($go env GOMODCACHE)/cache/download" "$@"
}

list_services() { find "$work"/root/etc -type l \( -path '*.wants/*' -o -path '*/rc?.d/S*' \) | sort; }

test_as_root() {
	list_services >"$work/services"
	run_as root 'make test' || return
	list_services | diff "$work/services" - || { echo '"make test" has enabled these services.' && false; }
}

share_cache() { cp -a -l -n "$work/root/root/.cache" "$work/newcomer/home/newcomer/"; chroot "$work/newcomer" chown -R newcomer: /home/newcomer; }

all_groups() {
	group 'download' make --no-print-directory GO="$go" download || return
	group 'minimal Debian' build_roots || return
	group 'make test as root, empty caches' test_as_root
	group 'make demo as a user, empty caches' run_as newcomer "$(declare -f try_demo); try_demo demo.log"
	share_cache
	group 'make test as a user, warm caches' run_as newcomer 'make test'
}

run_and_summarize all_groups
