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

has runc || has crun || fact missing runc
has tini-static || has catatonit || fact missing tini
for need in drbdsetup:drbd-utils dmsetup:dmsetup mkfs.ext4:e2fsprogs modprobe:kmod restic:restic update-ca-certificates:ca-certificates; do
	has "${need%:*}" || fact missing "${need#*:}"
done
if [ "${ID-}" = ubuntu ] && ! modinfo drbd >/dev/null 2>&1; then fact modules "linux-modules-extra-$(uname -r)"; fi

[ ! -e /run/reboot-required ] || fact reboot-required yes
[ ! -e "$work/reboot" ] || fact rebooting-from "$(cat "$work/reboot")"
[ ! -e "$work/upload" ] || fact upload "$(digest "$work/upload")"
[ ! -e "$data/node.json" ] || fact settings "$(tr -d '\n' <"$data/node.json")"
[ ! -e "$data/boot" ] || fact has-run yes
[ ! -e "$data/removed" ] || fact removed yes
systemctl show -p ActiveState -p UnitFileState selfware-node

binary=$(systemctl show -P ExecStart selfware-node | sed -n 's/^{ path=\([^ ]*\) .*/\1/p')
fact binary "$binary"
[ -x "$binary" ] || exit 0
running=$(running_binary)
[ -e "$running" ] || running=$binary
fact build "$("$running" version --json | tr -d '\n')"
# There is no digest if the node would run another binary after its next start.
if [ "$running" -ef "$binary" ] || cmp -s "$running" "$binary"; then fact digest "$(digest "$binary")"; fi
