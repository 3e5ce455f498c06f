# Prints facts about the machine, one KEY=VALUE on each line. It changes nothing.
fact() { printf '%s=%s\n' "$1" "$2"; }
facts() { sed "s/^/$1=/"; }

[ -d /run/systemd/system ] && has apt-get || fail "it needs systemd and apt; on other systems, install the node by hand"
has ip || fail "it has no program ip; install the package iproute2"
. /etc/os-release
fact system "${NAME%% *} ${VERSION_ID-}"
fact arch "$(dpkg --print-architecture)"
fact hostname "$(uname -n)"
fact boot "$(boot_id)"
sed -n 's/^MemTotal: *\([0-9]*\).*/memory=\1/p' /proc/meminfo
ip -o address show up scope global | facts address
{ ip -o -4 route; ip -o -6 route; } | facts route
ss -Hltnp | facts listener
if has ufw; then ufw status verbose | facts ufw; fi
if has iptables; then iptables -S INPUT | facts iptables; fi

has runc || has crun || fact missing runc
# An init must be static to run in any image. In the newest systems, the package tini no longer has such a program.
case "${ID-} ${VERSION_ID-}" in
"debian 11" | "ubuntu 2"[02].04) init=tini ;;
*) init=catatonit ;;
esac
has tini-static || has catatonit || fact missing $init
for need in drbdsetup:drbd-utils dmsetup:dmsetup mkfs.ext4:e2fsprogs modprobe:kmod restic:restic update-ca-certificates:ca-certificates; do
	has "${need%:*}" || fact missing "${need#*:}"
done

has_drbd() { modinfo "$@" drbd >/dev/null 2>&1; }
has_supported_drbd() { modinfo -k "$1" --field=version drbd 2>/dev/null | grep -q '^8\.4\.'; }
installed() { dpkg-query -W -f '${db:Status-Status} ${Package}\n' "$@" 2>/dev/null | sed -n 's/^installed //p'; }
kernel=$(uname -r)
newest=$(ls /boot 2>/dev/null | sed -n 's/^vmlinuz-\([0-9]\)/\1/p' | sort -V | tail -n 1)
lacking=
[ "${kernel%%.*}" -ge 6 ] || fact old-kernel yes
has_drbd || { fact lacks-drbd yes; lacking=$kernel; }
if [ "${newest:-$kernel}" != "$kernel" ]; then
	has_drbd -k "$newest" || lacking="$lacking $newest"
	if has_supported_drbd "$kernel" && ! has_supported_drbd "$newest"; then fact loses-drbd "$newest"; fi
fi
# Ubuntu has DRBD in an extra package for each kernel. Each metapackage that brings new kernels has a counterpart that
# brings their extra packages, also in unattended upgrades. linux-image-generic brings both.
if [ "${ID-}" = ubuntu ] && [ -n "$lacking$(installed "linux-modules-extra-$kernel")" ]; then
	for version in $lacking; do fact modules "linux-modules-extra-$version"; done
	series=$(installed 'linux-image-[a-z]*' | sed '/-unsigned-/d; /-extra-/d; s/^linux-image-//')
	for name in ${series:-$(echo "${kernel#*-*-}" | sed 's/^generic$/virtual/')}; do
		case $name in
		generic*) continue ;;
		virtual*) name=linux-image-extra-$name ;;
		*) name=linux-modules-extra-$name ;;
		esac
		[ -n "$(installed "$name")" ] || fact modules "$name"
	done
fi

[ ! -e /run/reboot-required ] || fact reboot-required yes
[ ! -e "$work/reboot" ] || fact rebooting-from "$(cat "$work/reboot")"
[ ! -e "$work/upload" ] || fact upload "$(digest "$work/upload")"
[ ! -e "$data/node.json" ] || fact settings "$(tr -d '\n' <"$data/node.json")"
[ ! -e "$data/boot" ] || fact has-run yes
[ ! -e "$data/removed" ] || fact removed yes
systemctl show -p ActiveState -p UnitFileState selfware-node
for unit in system.slice selfware-node.service; do
	reserved=$(systemctl show -P MemoryMin "$unit" || true)
	[ -e "$(reserve_file "$unit")" ] || [ "$reserved" = infinity ] || [ "${reserved:-0}" -ge $((reserve_mib << 20)) ] || fact unreserved "$unit"
done

# An administrator's own killer stays. A container cannot start the kernel's, and the cache of ZFS looks like used memory.
case "${ID-} ${VERSION_ID-}" in
"debian 11" | "ubuntu 2"[02].04) ;; # their earlyoom runs no script
*) has earlyoom || systemctl is-active -q systemd-oomd || [ -e /run/systemd/container ] || [ -e /sys/module/zfs ] ||
	[ ! -w /proc/sysrq-trigger ] || fact lacks-earlyoom yes ;;
esac

binary=$(systemctl show -P ExecStart selfware-node | sed -n 's/^{ path=\([^ ]*\) .*/\1/p')
fact binary "$binary"
[ -x "$binary" ] || exit 0
running=$(running_binary)
[ -e "$running" ] || running=$binary
fact build "$("$running" version --json | tr -d '\n')"
# There is no digest if the node would run another binary after its next start.
if [ "$running" -ef "$binary" ] || cmp -s "$running" "$binary"; then fact digest "$(digest "$binary")"; fi
