#!/usr/bin/env bash
# Installs the Debian packages that a test suite needs, and starts Docker if the suite uses it. It
# starts no other service. If nothing is missing, it prints nothing.
#
#   scripts/test-deps.sh [SUITE]
#
# SUITE is test, daemons, ports, backups, network, https, ssh, app, packages, bench, browser, monitoring, mirror or machines.
# Without it, the script installs what the long tests of "make test-all" need. For the suite "test" it does nothing
# unless it runs as root on Debian, because "make test" skips what it cannot run.
set -euo pipefail

# Each entry is FILE:PACKAGE, where FILE is a command or the pattern of a path.
for_test=(
	docker:docker.io docker-compose:docker-compose curl:curl jq:jq iptables:iptables nft:nftables ip:iproute2 ps:procps
	redis-server:redis-server erlc:erlang-base '/usr/lib/erlang/lib/stdlib-*/src/supervisor.erl:erlang-src'
	runc:runc wireguard-go:wireguard-go tini-static:tini restic:restic /usr/share/doc/busybox-static/copyright:busybox-static
	pasta:passt # only the released versions in internal/test/compat use it
)
for_all=(
	"${for_test[@]}" nginx:nginx-light python3:python3 systemd-notify:systemd
	knotd:knot strace:strace '/usr/sbin/php-fpm*:php-fpm' docker-registry:docker-registry mkfs.xfs:xfsprogs
)
# Debian has user-mode-linux for x86 only.
[ "$(uname -m)" != x86_64 ] || for_all+=(linux.uml:user-mode-linux)

suite=${1-all}
uses_docker=false
case $suite in
test) needed=("${for_test[@]}") uses_docker=true ;;
all) needed=("${for_all[@]}" ufw:ufw firewalld:firewalld) uses_docker=true ;;
packages) needed=("${for_all[@]}" git:git lintian:lintian rpmbuild:rpm mandoc:mandoc) uses_docker=true ;;
ports) needed=("${for_all[@]}" pg_ctlcluster:postgresql haproxy:haproxy caddy:caddy keepalived:keepalived etcd:etcd-server etcdctl:etcd-client) ;;
daemons)
	needed=("${for_all[@]}" pg_ctlcluster:postgresql haproxy:haproxy prometheus:prometheus gunicorn:gunicorn
		/usr/libexec/tomcat10/tomcat-start.sh:tomcat10 node:nodejs npm:npm)
	;;
app)
	needed=(ip:iproute2 ps:procps curl:curl systemd-tmpfiles:systemd nginx:nginx-light redis-server:redis-server
		gunicorn:gunicorn /usr/lib/python3/dist-packages/redis:python3-redis /usr/lib/python3/dist-packages/psycopg2:python3-psycopg2
		pg_ctlcluster:postgresql docker-registry:docker-registry runc:runc wireguard-go:wireguard-go
		dockerd:docker.io docker-compose:docker-compose tini:tini busybox:busybox-static git:git mmdebstrap:mmdebstrap restic:restic)
	;;
backups)
	needed=(ip:iproute2 systemd-tmpfiles:systemd pg_ctlcluster:postgresql mariadbd:mariadb-server sqlite3:sqlite3
		/usr/bin/python3:python3 restic:restic)
	;;
network)
	needed=(ip:iproute2 nft:nftables iptables:iptables runc:runc wireguard-go:wireguard-go /usr/share/doc/busybox-static/copyright:busybox-static
		redis-server:redis-server prometheus-alertmanager:prometheus-alertmanager erl:erlang-base)
	;;
https) needed=(ip:iproute2 pebble:pebble chromium:chromium runc:runc nginx:nginx-light /usr/share/doc/busybox-static/copyright:busybox-static) ;;
ssh)
	needed=(ip:iproute2 ssh:openssh-client sshd:openssh-server sudo:sudo runc:runc wireguard-go:wireguard-go
		/usr/share/doc/busybox-static/copyright:busybox-static)
	;;
bench)
	needed=(haproxy:haproxy systemd-socket-activate:systemd rsync:rsync pg_ctlcluster:postgresql runc:runc ip:iproute2 caddy:caddy nginx:nginx-light
		dockerd:docker.io docker-compose:docker-compose tini:tini busybox:busybox-static git:git curl:curl ps:procps wireguard-go:wireguard-go)
	;;
browser) needed=(chromium:chromium '/usr/share/fonts/truetype/liberation*:fonts-liberation') ;;
monitoring) needed=(prometheus:prometheus prometheus-alertmanager:prometheus-alertmanager curl:curl) ;;
mirror)
	needed=(qemu-system-x86_64:qemu-system-x86 drbdmeta:drbd-utils /usr/share/doc/busybox-static/copyright:busybox-static modprobe:kmod dmsetup:dmsetup
		ip:iproute2 ps:procps mkfs.ext4:e2fsprogs pg_ctlcluster:postgresql mariadbd:mariadb-server sqlite3:sqlite3 runc:runc
		dockerd:docker.io docker-compose:docker-compose tini:tini mmdebstrap:mmdebstrap)
	;;
machines)
	needed=(qemu-system-x86_64:qemu-system-x86 qemu-img:qemu-utils mmdebstrap:mmdebstrap mkfs.ext4:e2fsprogs ssh:openssh-client
		'/usr/share/keyrings/debian-archive-trixie-stable.*:debian-archive-keyring' git:git rpmbuild:rpm redis-server:redis-server
		dpkg-scanpackages:dpkg-dev ip:iproute2 curl:curl openssl:openssl pebble:pebble pg_ctlcluster:postgresql gunicorn:gunicorn
		/usr/lib/python3/dist-packages/redis:python3-redis /usr/lib/python3/dist-packages/psycopg2:python3-psycopg2
		/usr/share/doc/busybox-static/copyright:busybox-static)
	;;
*)
	echo "test-deps: there is no suite \"$suite\"; the first lines of $0 list them" >&2
	exit 2
	;;
esac
export PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin"

say() { printf 'test-deps: %s\n' "$*" >&2; }
fail() { say "$*"; exit 1; }

missing() {
	local entry file
	for entry in "${needed[@]}"; do
		file=${entry%%:*}
		case $file in
		/*) compgen -G "$file" ;;
		*) command -v "$file" ;;
		esac >/dev/null || printf '%s ' "${entry#*:}"
	done
	# The client may be installed without its daemon.
	if $uses_docker && ! command -v dockerd >/dev/null && ! docker_answers; then printf 'docker.io '; fi
}

# install keeps Debian from starting what it installs: invoke-rc.d asks this file.
install() {
	local policy=/usr/sbin/policy-rc.d
	if [ ! -e "$policy" ]; then
		printf '#!/bin/sh\nexit 101\n' >"$policy"
		chmod 755 "$policy"
		# shellcheck disable=SC2064 # the path is known now
		trap "rm -f '$policy'" EXIT
	fi
	export DEBIAN_FRONTEND=noninteractive
	apt-get update -q >&2 || say "apt-get update failed; trying with the lists there are"
	# A fresh machine may be busy with its own updates.
	apt-get install -o DPkg::Lock::Timeout=300 -q -y --no-install-recommends "$@" >&2 || fail "cannot install $*: see above"
	# It would close the machine's ports at the next boot. The tests start it in a network namespace.
	if [[ " $* " = *" firewalld "* ]]; then systemctl disable firewalld >&2 || true; fi
	# It would open port 22 at the next boot.
	if [[ " $* " = *" openssh-server "* ]]; then systemctl disable ssh >&2 || true; fi
}

docker_answers() { timeout 10 docker info >/dev/null 2>&1; }

wait_for_docker() {
	local deadline=$((SECONDS + $1))
	until docker_answers; do
		[ "$SECONDS" -lt "$deadline" ] || return 1
		sleep 0.5
	done
}

start_docker() {
	say "docker does not answer; starting it"
	if [ -d /run/systemd/system ]; then
		systemctl start docker || true
	elif [ -x /etc/init.d/docker ]; then
		service docker start >&2 || true
	fi
	wait_for_docker 15 && return
	# A container without an init system, or a script that cannot set its limits.
	local log=/var/log/dockerd.log
	pgrep -x dockerd >/dev/null || setsid dockerd >>"$log" 2>&1 </dev/null &
	wait_for_docker 30 || fail "docker does not answer; its log: $log, or journalctl -u docker"
}

root() { [ "$(id -u)" = 0 ]; }

if [ "$suite" = test ] && ! { root && command -v apt-get >/dev/null; }; then exit 0; fi

read -r -a packages <<<"$(missing)" || true
if [ "${#packages[@]}" -gt 0 ]; then
	root || fail "missing: ${packages[*]}. Run as root: apt-get install ${packages[*]}"
	command -v apt-get >/dev/null || fail "missing: ${packages[*]}. This is no Debian; install them by hand"
	say "installing ${packages[*]}"
	install "${packages[@]}"
fi
if $uses_docker && ! docker_answers; then
	root || fail "docker does not answer. Start it as root (service docker start), and be in the group docker"
	start_docker
fi
