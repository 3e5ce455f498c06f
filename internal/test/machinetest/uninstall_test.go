package machinetest

import "github.com/selfware/selfware/internal/test/guide"

// listLeftovers prints the processes, mounts, devices, files and groups of selfware and of the shop. The guide says that
// earlyoom and /run stay.
const listLeftovers = `ps -e -o comm= | grep -E '^(selfware|postgres|runc|tini|catatonit)'
grep selfware /proc/mounts /etc/group | grep -v ' /run/'
losetup --all; ls /sys/block | grep -E '^(drbd|dm-)'; ip -brief link show type wireguard
find /etc /usr /var/lib /var/cache -xdev -name '*selfware*' ! -name '*earlyoom' -prune`

// uninstall follows the guide on leaving selfware. Its first command is for the laptop, and the others are for each machine.
func (s *shop) uninstall() {
	commands := guide.Read(s.t, "leaving.md", "Uninstall selfware").Commands("machines")
	s.runAndLog(commands[0].Line + " --yes")
	for _, m := range s.machines {
		for _, c := range commands[1:] {
			m.runAndLog(c.Line)
		}
		m.expect(listLeftovers, "")
	}
}
