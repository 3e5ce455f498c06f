#!/usr/bin/env bash
# Installs what the tests need on Debian, where it is missing, and sees to it
# that docker answers. Starts no other service: redis, nginx, knot and php-fpm are only
# wanted as programs. Quick and silent where everything is there.
set -euo pipefail

# command:package
needed=(
	docker:docker.io docker-compose:docker-compose
	redis-server:redis-server nginx:nginx-light python3:python3
	systemd-notify:systemd knotd:knot
	erlc:erlang-base strace:strace curl:curl jq:jq iptables:iptables ip:iproute2 ps:procps
)
# With the argument "daemons" or "ports": also those of make test-daemons or test-ports, which need no running docker.
daemons=false
if [ "${1-}" = ports ]; then
	daemons=true
	needed+=(pg_ctlcluster:postgresql haproxy:haproxy caddy:caddy keepalived:keepalived etcd:etcd-server etcdctl:etcd-client)
elif [ "${1-}" = daemons ]; then
	daemons=true
	needed+=(pg_ctlcluster:postgresql haproxy:haproxy prometheus:prometheus gunicorn:gunicorn
		/usr/libexec/tomcat10/tomcat-start.sh:tomcat10 node:nodejs npm:npm)
fi
[ "${1-}" != packages ] || needed=(docker:docker.io git:git iptables:iptables jq:jq lintian:lintian rpmbuild:rpm mandoc:mandoc)
# With "bench": only the proxies that make bench compares with.
bench=false
if [ "${1-}" = bench ]; then
	bench=true
	needed=(haproxy:haproxy systemd-socket-activate:systemd)
elif [ "${1-}" = browser ]; then # only what make test-browser needs
	bench=true
	needed=(chromium:chromium)
	compgen -G '/usr/share/fonts/truetype/liberation*' >/dev/null || needed+=(no-such-font:fonts-liberation)
fi
# With "monitoring": likewise only those of make test-monitoring.
if [ "${1-}" = monitoring ]; then
	bench=true
	needed=(prometheus:prometheus prometheus-alertmanager:prometheus-alertmanager curl:curl)
fi
export PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin"

say() { printf 'test-deps: %s\n' "$*" >&2; }
fail() { say "$*"; exit 1; }

missing() {
	local entry
	for entry in "${needed[@]}"; do
		command -v "${entry%%:*}" >/dev/null || printf '%s ' "${entry#*:}"
	done
	if $bench; then return; fi
	# The comparison with OTP compiles its source.
	compgen -G '/usr/lib/erlang/lib/stdlib-*/src/supervisor.erl' >/dev/null || printf 'erlang-src '
	# Its program has its version in its name.
	compgen -G '/usr/sbin/php-fpm*' >/dev/null || printf 'php-fpm '
	# Debian has it for x86 only.
	[ "$(uname -m)" != x86_64 ] || command -v linux.uml >/dev/null || printf 'user-mode-linux '
	# A docker client without its daemon is half of it.
	command -v dockerd >/dev/null || docker info >/dev/null 2>&1 || printf 'docker.io '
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

read -r -a packages <<<"$(missing)" || true
if [ "${#packages[@]}" -gt 0 ]; then
	root || fail "missing: ${packages[*]}. Run as root: apt-get install ${packages[*]}"
	command -v apt-get >/dev/null || fail "missing: ${packages[*]}. This is no Debian; install them by hand"
	say "installing ${packages[*]}"
	install "${packages[@]}"
fi
if ! $daemons && ! $bench && ! docker_answers; then
	root || fail "docker does not answer. Start it as root (service docker start), and be in the group docker"
	start_docker
fi
