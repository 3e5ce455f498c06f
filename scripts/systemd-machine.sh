#!/usr/bin/env bash
# Boots Debian machines with systemd, as containers without --privileged, and joins them into a
# cluster as in docs/guides/install.md. Needs docker and root. Run `make build` first.
#
#   scripts/systemd-machine.sh up [COUNT]   boot m1 to mCOUNT (3; 9 at most), with bin/ and deploy/ in /root
#   scripts/systemd-machine.sh cluster      install, init or join, and enable --now on all of them
#   scripts/systemd-machine.sh down         remove them and their network
#   scripts/systemd-machine.sh image        only build the image, or bring it up to date
#
#   docker exec m1 selfware-node status     a command on a machine
#   docker restart m1                       a clean reboot; docker kill and docker start: a power cut
#
# SELFWARE_MACHINES   prefix of the machines' names, and the name of their network (m)
# SELFWARE_SUBNET     first three octets of their addresses, which end in .11, .12, … (the first of
#                     10.93.0 to 10.93.99 that no docker network uses)
# SELFWARE_BINARY     the binary to install (bin/selfware-node)
# SELFWARE_UNIT       the unit to install (deploy/selfware-node.service)
# SELFWARE_PROFILE    profile of the cluster: fast, lan, cloud, patient or wan (lan)
#
# Clusters with different names can run at the same time. On a host with cgroup v1, the machines
# have no memory controller, so MemoryMax= has no effect.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)

name=${SELFWARE_MACHINES:-m}
binary=${SELFWARE_BINARY:-$root/bin/selfware-node}
unit=${SELFWARE_UNIT:-$root/deploy/selfware-node.service}
image=selfware-systemd
label=selfware-machines=$name

say() { printf 'systemd-machine: %s\n' "$*" >&2; }
fail() { say "cannot $*"; exit 1; }
machines() { docker ps -aq --filter "label=$label"; }
address() { docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAMConfig.IPv4Address}}{{end}}' "$1"; }

# Debian enables the services that it installs; here selfware is to run these programs. The timers
# would fetch packages while something is measured.
image() {
	local said
	exec 9>"${TMPDIR:-/tmp}/$image.lock" && flock 9 # who comes second finds it made
	docker image inspect debian:bookworm-slim >/dev/null 2>&1 || "$root/scripts/build-base-images.sh" --make
	said=$(docker build -t "$image" - 2>&1 <<-'DOCKERFILE'
		FROM debian:bookworm-slim
		ENV DEBIAN_FRONTEND=noninteractive
		RUN apt-get update -q && apt-get install -q -y --no-install-recommends \
		      systemd-sysv dbus iproute2 procps curl less needrestart logrotate redis-server nginx-light \
		 && systemctl disable redis-server nginx \
		 && systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer \
		 && apt-get clean && rm -rf /var/lib/apt/lists/*
		DOCKERFILE
	) || fail "build the image $image: $said"
	exec 9>&-
}

# What a machine runs first. systemd takes the machine for one with cgroup v2 if it finds such a
# tree, and the tree of a container's own cgroup namespace is one on any host. Only the root of the
# host's own tree has no cgroup.type: that one is left alone. A machine has another boot id after each
# boot; a container has that of its host.
boot='
cat /proc/sys/kernel/random/uuid >/run/boot_id
mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
mount -t cgroup2 cgroup2 /sys/fs/cgroup
[ -e /sys/fs/cgroup/cgroup.type ] || { echo "this is the cgroup tree of the host"; exit 1; }
exec /sbin/init'

# start makes one machine. systemd needs to mount (SYS_ADMIN), and administrators to set addresses,
# priorities, and to look into processes of others. /proc/sys stays read-only: much of it is the host's.
start() {
	local machine=$1 address=$2
	docker create --name "$machine" --hostname "$machine" --label "$label" --network "$name" --ip "$address" \
		--cgroupns private --security-opt seccomp=unconfined --security-opt apparmor=unconfined \
		--cap-add SYS_ADMIN --cap-add SYS_PTRACE --cap-add NET_ADMIN --cap-add SYS_NICE \
		--tmpfs /run:exec --tmpfs /tmp:exec --env container=docker --workdir /root \
		--stop-signal SIGRTMIN+3 --stop-timeout 120 "$image" sh -ec "$boot" >/dev/null
	tar -C "$files" -c . | docker cp -q - "$machine:/root"
	docker start "$machine" >/dev/null
}

# booted waits until systemd has started all that it starts at boot.
booted() {
	local state
	until state=$(docker exec "$1" systemctl is-system-running --wait 2>/dev/null) || [ "$state" = degraded ]; do
		[ "$(docker inspect -f '{{.State.Running}}' "$1")" = true ] || fail "boot $1: $(docker logs --tail 5 "$1" 2>&1)"
		sleep 0.2
	done
}

# network makes the network of the machines, and sets subnet.
network() {
	local said subnets=(10.93.{0..99})
	for subnet in ${SELFWARE_SUBNET:-"${subnets[@]}"}; do
		said=$(docker network create --subnet "$subnet.0/24" --label "$label" "$name" 2>&1) && return
		[[ $said == *overlaps* ]] || break
	done
	fail "make the network $name on $subnet.0/24: $said"
}

up() {
	local count=${1:-3} i
	[[ $count =~ ^[1-9]$ ]] || fail "boot $count machines: 1 to 9"
	[ -x "$binary" ] || fail "find $binary: make build"
	[ -z "$(machines)" ] || fail "boot $name: there are such machines; \"$0 down\" removes them, SELFWARE_MACHINES=NAME gives others"
	image
	network

	files=$(mktemp -d)
	trap 'rm -rf "$files"' EXIT
	mkdir "$files/bin"
	cp "$binary" "$files/bin/selfware-node"
	cp -r "$root/deploy" "$files"
	cp "$unit" "$files/deploy/selfware-node.service"
	for ((i = 1; i <= count; i++)); do start "$name$i" "$subnet.1$i"; done
	for ((i = 1; i <= count; i++)); do booted "$name$i"; done
}

# cluster runs the commands of "Install from source" in docs/guides/install.md.
cluster() {
	local first token i joins=()
	first=$(address "${name}1" 2>/dev/null) || fail "find ${name}1: \"$0 up\" boots machines"
	node 1 init --profile "${SELFWARE_PROFILE:-lan}"
	token=$(docker exec "${name}1" selfware-node token --data /var/lib/selfware)
	for ((i = 2; i <= $(machines | wc -l); i++)); do
		node "$i" join "$first" --token "$token" &
		joins+=($!)
	done
	for i in ${joins[@]+"${joins[@]}"}; do wait "$i"; done
}

# node prepares a machine's node, by init or join, and runs it.
node() {
	local machine=$name$1 at
	at=$(address "$machine")
	docker exec "$machine" sh -ec '
		install -m 755 bin/selfware-node /usr/local/bin/
		install -m 644 deploy/selfware-node.service /etc/systemd/system/
		selfware-node "$@" >/dev/null
		systemctl enable -q --now selfware-node
	' sh "${@:2}" --no-run --data /var/lib/selfware --name "$machine" --bind "$at" || fail "run a node on $machine: see above"
}

down() {
	machines | xargs -r docker rm -f -v >/dev/null
	docker network ls -q --filter "label=$label" | xargs -r docker network rm >/dev/null
}

usage() { sed -n '2,/^set /s/^# \{0,1\}//p' "$0" >&2; exit 2; }

[ $# -gt 0 ] || usage
command -v docker >/dev/null || fail "boot machines: there is no docker; scripts/test-deps.sh installs it"
docker info >/dev/null 2>&1 || fail "boot machines: docker does not answer, or only to root; scripts/test-deps.sh starts it"
case $1 in
up) up "${@:2}" ;;
cluster | down | image) [ $# = 1 ] || usage; "$1" ;;
*) usage ;;
esac
