package mirrortest

import (
	"errors"
	"strings"
	"testing"

	"github.com/selfware/selfware/gossip"
)

const sqliteFolder = "/run/disk/store/volumes/t/sqlite"

// waitForOutput waits until a command prints a text, or until it no longer does.
func (c *cluster) waitForOutput(command, text string, want bool) {
	c.t.Helper()
	waitFor(c.t, command+" is right about: "+text, func() error {
		if output, _ := c.tryCommand(strings.Fields(command)...); strings.Contains(output, text) != want {
			return errors.New(output)
		}
		return nil
	})
}

func (g *guest) waitForSuccess(script string) {
	g.t.Helper()
	waitFor(g.t, "a script succeeds", func() error { _, err := g.tryRun(script); return err })
}

// TestFaultsOfTheMachine has all its checks in one cluster, to save boots.
func TestFaultsOfTheMachine(t *testing.T) {
	c := newClusterWith(t, 640, gossip.WAN)
	c.guests[0].run("iptables -A INPUT -p udp --dport 7402 -j DROP")
	c.waitForOutput("doctor", "seems to be blocked from n2", true)
	for _, g := range c.guests {
		g.run("iptables -F; iptables -A INPUT -d 169.254.96.0/19 -j DROP")
	}
	c.waitForOutput("doctor", "seems to be blocked", false)
	c.applyTree(sqlite.child(sqlite.size))
	w := c.startWriter(sqlite)
	for _, checkFault := range []func(scene){checkReservedSpace, checkRepair, checkInodes, checkDoctor, checkFailoverToFullDisk} {
		w.waitForWrites()
		home, standby := c.waitUntilProtected()
		checkFault(scene{c, "t/sqlite", home, standby})
		w.checkNothingIsLost()
	}
}

func checkDoctor(s scene) {
	s.waitForOutput("doctor --json", "and writes to an image reach the disk", true)
	s.waitForOutput("doctor", "tunnel of mirrored volumes", false)
	s.standby.run("mount -o remount,nobarrier /run/disk; iptables -I INPUT -p udp --dport 7402 -j DROP")
	s.waitForOutput("doctor", "do not flush the cache", true)
	s.waitForOutput("doctor", "tunnel of mirrored volumes", true)
	s.standby.run("mount -o remount,barrier /run/disk; iptables -F; iptables -A INPUT -d 169.254.96.0/19 -j DROP")
	s.waitForOutput("doctor", "tunnel of mirrored volumes", false)
	s.standby.waitForSuccess("! losetup | grep doctor")
}

func checkReservedSpace(s scene) {
	s.home.run("! fstrim " + sqliteFolder + " && grep -q through /sys/block/drbd0/queue/write_cache")
	s.home.run("echo 0 >/sys/block/drbd0/queue/stable_writes")
	s.home.waitForSuccess("grep -x 1 /sys/block/drbd0/queue/stable_writes")
	s.home.waitForSuccess("echo 4194304 >/sys/block/drbd0/queue/discard_max_bytes; fstrim " + sqliteFolder) // as under version 0.4
	for _, g := range s.guests {
		g.waitForSuccess("test $(du -k /run/disk/store/mirrors/*/image | cut -f1) -ge 65536")
	}
}

func checkInodes(s scene) {
	s.home.run("cd " + s.dataDir() + "; mkdir many; cd many; seq $(($(stat -f -c %d .) - 1000)) | xargs touch")
	s.waitForOutput("status", "inodes", true)
	s.home.run("rm -r " + s.dataDir() + "/many")
}

func checkRepair(s scene) {
	const repair = "volumes repair t/sqlite"
	s.home.run("echo test >/sys/fs/ext4/drbd0/trigger_fs_error")
	s.waitForOutput("status", repair, true)
	s.home.run("cd /run/disk; fallocate -l $(($(stat -f -c '%a * %S' .) - (48 << 20))) filler")
	if out := s.command(strings.Fields(repair + " --yes")...); !strings.Contains(out, "without a saved image") {
		s.t.Errorf("the repair on a full disk gives no warning:\n%s", out)
	}
	s.waitForOutput("status", repair, false)
	s.home.run("rm /run/disk/filler")
	s.home.waitForSuccess("echo test >/sys/fs/ext4/drbd0/trigger_fs_error")
	s.waitForOutput("status", repair, true)
	s.t.Log(s.command(strings.Fields(repair)...))
	s.waitForOutput("status", repair, false)
	s.home.run("dumpe2fs -h /run/disk/store/mirrors/*/before-repair-* | grep 'with errors'")

	s.t.Log("a file system that cannot be mounted")
	s.waitUntilProtected()
	s.command("stop", s.path)
	s.home.waitForSuccess(`agent=$(cat /run/system/node/run/agent.pid); kill -STOP $agent; trap "kill -CONT $agent" EXIT
		umount ` + sqliteFolder + ` && printf 'set_bg 0 checksum 1\nset_inode_field /stamp links_count 5\n' | debugfs -w -f - /dev/drbd0`)
	s.command("start", s.path)
	s.waitForOutput("status", repair, true)
	s.t.Log(s.tryCommand("status"))
	s.t.Log(s.command(strings.Fields(repair)...))
	s.checkCopiesAreIdentical()
}

func checkFailoverToFullDisk(s scene) {
	s.standby.run(`cd /run/disk; for size in 1G 32M 1M 32K 4K; do while fallocate -l $size filler$((n += 1)); do :; done; done; sync
		while mkdir filler$((n += 1)); do :; done`)
	s.home.cutPower()
	s.waitUntilHomeIs(s.standby)
}
