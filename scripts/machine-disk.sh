#!/usr/bin/env bash
# Builds the disk of a Debian virtual machine for "make test-machines", and prints the folder that has it. Run it as
# root on Debian. The packages come from the mirrors in this machine's apt sources.
#
#   scripts/machine-disk.sh RELEASE     such as bookworm, trixie or testing
#
# The folder has the disk, its kernel and initrd, root's SSH key and the public host key. It is in
# ~/.cache/selfware/machines, and is used again until this script changes. Delete it to get Debian's latest updates.
set -euo pipefail
release=${1:?name a release, such as trixie}
export PATH="$PATH:/usr/sbin:/sbin"
umask 022

# Debian's kernel recommends apparmor, so a normal installation has it. Cloud servers also have systemd-resolved.
# Debian testing would choose dracut instead of initramfs-tools, which this script configures.
installed=linux-image-cloud-amd64,initramfs-tools,apparmor,dbus,libpam-systemd,systemd-resolved,openssh-server,ca-certificates,curl
# These packages go into a repository on the disk, so that apt can install them without a network.
downloaded='runc crun tini catatonit nftables ufw docker.io drbd-utils dmsetup e2fsprogs restic sudo earlyoom'

say() { printf 'machine-disk: %s\n' "$*" >&2; }
fail() { say "$*"; exit 1; }

# shellcheck source=scripts/lib/apt.sh
. "$(dirname "$0")/lib/apt.sh"

# add_network_card takes the last two bytes of the card's MAC address, and the card's settings.
add_network_card() {
	printf '%s\n' '[Match]' "MACAddress=52:54:00:00:$1" '[Network]' "${@:2}" LinkLocalAddressing=no IPv6AcceptRA=no \
		>"$root/etc/systemd/network/${1/:/-}.network"
}

# make_repository makes the downloaded packages the only source of apt.
make_repository() {
	mkdir "$root/srv/packages"
	for deb in "$root"/var/cache/apt/archives/*.deb; do mv "$deb" "$root/srv/packages/$(basename "$deb" | tr % _)"; done
	(cd "$root/srv/packages" && dpkg-scanpackages . >Packages)
	rm -f "$root"/etc/apt/sources.list.d/*
	echo 'deb [trusted=yes] file:/srv/packages ./' >"$root/etc/apt/sources.list"
	chroot "$root" apt-get update -q
}

configure() {
	# Each machine has a public and a private address. The default route leads to the laptop, which forwards nothing.
	echo '127.0.0.1 localhost' >"$root/etc/hosts"
	for n in 1 2 3; do
		add_network_card "00:0$n" "Address=203.0.113.$n/24" Gateway=203.0.113.100
		add_network_card "01:0$n" "Address=10.0.0.$n/24"
		echo "10.0.0.$n n$n" >>"$root/etc/hosts"
	done
	ln -sf ../run/systemd/resolve/stub-resolv.conf "$root/etc/resolv.conf"
	rm -f "$root/etc/hostname" # the kernel's command line has the name
	echo '/dev/vda / ext4 errors=remount-ro 0 1' >"$root/etc/fstab"
	ssh-keygen -q -t ed25519 -N '' -C '' -f "$work/key"
	install -D -m 600 "$work/key.pub" "$root/root/.ssh/authorized_keys"
	cp "$root/etc/ssh/ssh_host_ed25519_key.pub" "$work/host-key.pub"
	# qemu loads the initrd from outside the disk, and a new one would take minutes to build under emulation.
	echo update_initramfs=no >"$root/etc/initramfs-tools/update-initramfs.conf"
	# Recommended packages, such as criu, would take minutes to install under emulation.
	echo 'APT::Install-Recommends "false";' >"$root/etc/apt/apt.conf.d/90no-recommends"
	chroot "$root" systemctl -q enable systemd-networkd systemd-resolved
	# The timers would start long jobs during a test.
	chroot "$root" systemctl -q mask apt-daily.timer apt-daily-upgrade.timer e2scrub_all.timer fstrim.timer
}

cache=${XDG_CACHE_HOME:-$HOME/.cache}/selfware/machines
folder=$cache/$release-$(sha256sum <"$0" | cut -c 1-12)
mkdir -p "$cache"
exec 9>"$cache/$release.lock" && flock 9
if [ ! -d "$folder" ]; then
	[ "$(id -u)" = 0 ] || fail "building the disk of $release needs root"
	say "building $folder"
	work=$cache/$release.new root=$cache/$release.new/root
	rm -rf --one-file-system "$work" && mkdir "$work"
	print_sources "$release" >"$work/sources.list"
	# mmdebstrap does not read this machine's apt settings, which say whether its mirrors may have old indexes.
	apt-config dump Acquire::Check-Valid-Until >"$work/apt.conf"
	unshare --mount mmdebstrap --mode=root --variant=important --architectures=amd64 --include="$installed" --skip=cleanup/apt \
		--aptopt="$work/apt.conf" \
		--customize-hook="export APT_CONFIG=\$MMDEBSTRAP_APT_CONFIG; apt-get clean && apt-get install -q -y --download-only $downloaded" \
		"$release" "$root" "$work/sources.list" >&2
	configure
	make_repository >&2
	cp "$root"/boot/vmlinuz-* "$work/kernel"
	cp "$root"/boot/initrd.img-* "$work/initrd"
	mkfs.ext4 -q -d "$root" "$work/disk" 16G >&2
	rm -rf --one-file-system "$root"
	mv "$work" "$folder"
fi
echo "$folder"
