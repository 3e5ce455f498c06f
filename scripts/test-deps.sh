#!/usr/bin/env bash
# Installs the Debian packages that a test suite needs, and starts Docker if the suite uses it. It
# starts no other service, and enables none for the next boot. If nothing is missing, it prints nothing.
#
#   scripts/test-deps.sh [SUITE]
#
# scripts/lib/suite-table.sh lists the suites with their packages. The default is test-ci. For test, test-ci, compat and race,
# the script does nothing unless it runs as root on Debian, because these suites name the tests that they cannot run.
set -euo pipefail

# A package is present if dpkg has it, or if there is a command of its name. These packages have another command or file.
declare -A provides=(
	[docker.io]=docker [nftables]=nft [iproute2]=ip [procps]=ps [erlang-base]=erlc [nginx-light]=nginx [knot]=knotd
	[systemd]=systemd-notify [xfsprogs]=mkfs.xfs [e2fsprogs]=mkfs.ext4 [user-mode-linux]=linux.uml [rpm]=rpmbuild [nodejs]=node
	[postgresql]=pg_ctlcluster [mariadb-server]=mariadbd [openssh-client]=ssh [openssh-server]=sshd [tini]=tini-static
	[python3]=/usr/bin/python3 [erlang-src]='/usr/lib/erlang/lib/stdlib-*/src/supervisor.erl'
	[debian-archive-keyring]='/usr/share/keyrings/debian-archive-trixie-stable.*'
)

wanted=${1-test-ci} needed=unknown uses_docker=false
suite() { if [[ ${1%/*} == "$wanted" || ${1%/*} == "test-$wanted" ]]; then needed=$3; fi; }
cd "$(dirname "$0")/.."
# shellcheck source=scripts/lib/suite-table.sh
. scripts/lib/suite-table.sh
if [ "$needed" = unknown ]; then
	echo "test-deps: there is no suite \"$wanted\"; \"make help\" lists them" >&2
	exit 2
fi
# The other suites with Docker start a daemon of their own.
case ${wanted#test-} in ci | tools | long-tests | real-nodes | bugs* | chaos-scripts | systemd | packages) uses_docker=true ;; esac
export PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin"

say() { printf 'test-deps: %s\n' "$*" >&2; }
fail() { say "$*"; exit 1; }

missing() {
	local package file
	for package in $needed; do
		file=${provides[$package]-$package}
		case $file in
		/*) compgen -G "$file" ;;
		*) command -v "$file" || [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>&1)" = installed ] ;;
		esac >/dev/null || printf '%s ' "$package"
	done
	# The client may be installed without its daemon.
	if [[ $needed == *docker.io* ]] && ! command -v dockerd >/dev/null && ! { $uses_docker && docker_answers; }; then printf 'docker.io '; fi
}

# list_boot_links prints the links through which systemd and SysV init start services at boot.
list_boot_links() { find /etc -type l \( -path '/etc/systemd/system/*.wants/*' -o -path '/etc/rc?.d/S*' \) | sort; }

disable_new_services() {
	local link
	for link in $(list_boot_links | comm -13 <(echo "$links_before") -); do
		case $link in
		/etc/rc*) mv "$link" "${link/.d\/S/.d/K}" ;;
		*) rm "$link" ;;
		esac
	done
}

# install keeps Debian from starting what it installs: invoke-rc.d asks this file.
install() {
	local policy=/usr/sbin/policy-rc.d output
	links_before=$(list_boot_links)
	trap disable_new_services EXIT
	if [ ! -e "$policy" ]; then
		printf '#!/bin/sh\nexit 101\n' >"$policy"
		chmod 755 "$policy"
		# shellcheck disable=SC2064 # the path is known now
		trap "rm -f '$policy'; disable_new_services" EXIT
	fi
	export DEBIAN_FRONTEND=noninteractive
	apt-get update -qq >&2 || say "apt-get update failed; trying with the lists there are"
	# A fresh machine may be busy with its own updates.
	output=$(apt-get install -o DPkg::Lock::Timeout=300 -q -y --no-install-recommends "$@" 2>&1) || fail "cannot install $*: $output"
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

if [[ $wanted =~ ^(test|test-ci|compat|race)$ ]] && ! { root && command -v apt-get >/dev/null; }; then exit 0; fi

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
