package mirrortest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/gossip"
)

// This file checks what the rules expect of the kernel.

// These scripts put a guest under memory pressure.
const (
	keepWriting = `mkdir -p /run/ballast; mount -t tmpfs -o size=100% tmpfs /run/ballast; touch /run/ballast/file
		(while [ -e /run/ballast/file ]; do dd if=/dev/zero of=/run/disk/store/volumes/t/sqlite/data/big bs=1M count=50 conv=notrunc; done) >/dev/null 2>&1 &`
	takeMostMemory = `fallocate -l $(awk '/MemAvailable/ {print $2 - 30000}' /proc/meminfo)K /run/ballast/file
		sleep 1; grep -E '^(MemAvailable|Dirty|Writeback):' /proc/meminfo | xargs`
	takeAllMemory = `(echo 1000 >/proc/self/oom_score_adj; exec tail /dev/zero); test $? = 137`
)

// TestLostLinkUnderMemoryPressure freezes a volume while as much memory as the kernel allows is waiting to be written to
// it. Meanwhile the rest of the home's memory is taken: all but 30 MB in one round, and in the next so much that the
// kernel must kill a process. Each round must end without a reboot. Without the guard, the second kind of round
// stalls the guest for minutes, and sometimes for good.
func TestLostLinkUnderMemoryPressure(t *testing.T) {
	const rounds = 20
	c := newClusterWith(t, 640, gossip.Cloud) // an emulated guest that writes at full speed would lose a short lease
	c.applyTree(sqlite.child("192MiB"))
	w := c.startWriter(sqlite)
	for round := 1; round <= rounds; round++ {
		w.waitForWrites()
		home, standby := c.waitUntilProtected()
		home.run(keepWriting)
		memory := home.run(takeMostMemory)
		w.takeLongestGap()
		standby.setLink("nomaster")
		if round%2 == 0 {
			home.run(takeAllMemory)
		}
		c.waitForVolumes("the standby is dropped", func(v volume) bool { return !isProtected(v) })
		w.waitForWrites()
		gap := w.takeLongestGap()
		home.run("rm /run/ballast/file; umount /run/ballast")
		c.repairEverything()
		w.checkNothingIsLost()
		c.checkNothingHangs()
		t.Logf("round %d passed: %s; no commit for %v", round, memory, gap)
		t.Log(home.run("dmesg -c | grep -E 'susp|selfware-node:|Killed process'; true"))
	}
}

// TestLostLinkWithoutMemoryOrNode is like the second kind of those rounds, but all processes of the node are killed first. In the
// second round, the guard has been killed earlier too, and the agent must have replaced it.
func TestLostLinkWithoutMemoryOrNode(t *testing.T) {
	c := newClusterWith(t, 640, gossip.Cloud)
	c.applyTree(sqlite.child("192MiB"))
	w := c.startWriter(sqlite)
	for round := 1; round <= 2; round++ {
		w.waitForWrites()
		home, standby := c.waitUntilProtected()
		if round == 2 {
			home.run("pkill -9 -x selfware-guard; sleep 1; timeout 60 sh -c 'until pgrep -x selfware-guard; do sleep 1; done'")
		}
		home.run(keepWriting)
		home.run(takeMostMemory)
		standby.setLink("nomaster")
		home.run("touch /run/disabled; kill -9 $(pgrep -f '^selfware-node (run|agent)'); " + takeAllMemory)
		home.run("rm /run/ballast/file; umount /run/ballast; timeout 120 sh -c 'while grep \" s.....$\" /proc/drbd; do sleep 1; done'; sync")
		t.Log(home.run("dmesg -c | grep selfware-node:"))
		home.run("rm /run/disabled")
		c.repairEverything()
		w.checkNothingIsLost()
		c.checkNothingHangs()
	}
}

// TestWritesWaitForTheStandbysFlush checks rule 1, and that this check finds an image that is not synchronous.
func TestWritesWaitForTheStandbysFlush(t *testing.T) {
	c := newCluster(t)
	c.applyTree("  - {id: idle, run: sleep 100000, volumes: [data], mirror: 64MiB, nodes: [n1]}\n")
	home, standby := c.waitUntilProtected()
	checkConnectionSettings(t, home)
	const writeBlock = "dd if=/dev/zero of=/run/disk/store/volumes/t/data/data/file bs=4k count=1 conv=notrunc,fdatasync status=none"
	home.run(writeBlock + "; sync")
	// The sixteenth counter of a disk is the number of its completed flushes. Only the real disk counts them.
	countFlushes := func() (count int) {
		_, err := fmt.Sscan(standby.run(`awk '{print $16}' /sys/block/vdb/stat`), &count)
		check(t, err)
		return count
	}
	flushesFor := func(writes int) int {
		before := countFlushes()
		home.run(fmt.Sprintf("for i in $(seq %d); do %s; done", writes, writeBlock))
		return countFlushes() - before
	}
	if cache := home.run("cat /sys/block/drbd0/queue/write_cache; grep -c 'drbd0.*nobarrier' /proc/mounts"); cache != "write through\n1" {
		t.Errorf("DRBD may receive flushes: %q", cache)
	}
	standby.run("drbdsetup disk-options 0 --disk-flushes=no") // DRBD's own flushes follow the confirmation, so they must not count
	if flushes := flushesFor(100); flushes < 100 {
		t.Errorf("100 confirmed writes have caused only %d flushes of the standby's disk", flushes)
	}
	standby.run("chattr -S /run/disk/store/mirrors/*/image")
	if flushes := flushesFor(100); flushes >= 100 {
		t.Errorf("the check does not notice the seeded bug: it has counted %d flushes", flushes)
	}
}

// checkConnectionSettings lets drbdsetup read the settings that package drbd has sent to the kernel by their numbers.
func checkConnectionSettings(t *testing.T, home *guest) {
	got := strings.Join(strings.Fields(home.run("drbdsetup show selfware0 --show-defaults | sed 's/#.*//'")), " ")
	for _, want := range []string{
		"protocol C;", " timeout 20;", "ko-count 3;", "ping-int 1;", "ping-timeout 10;", "connect-int 3;", "max-buffers 8000;",
		`cram-hmac-alg "sha256";`, `verify-alg "crc32c";`, `csums-alg "sha256";`,
		"after-sb-1pri discard-secondary;", "fencing resource-and-stonith;",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing from: %s", want, got)
		}
	}
	const heldUntilConnected = "user_isp( 0 -> 1 ) Handshake successful user_isp( 1 -> 0 )"
	if order := home.run(`dmesg | grep -oE 'user_isp[(] . -> . [)]|Handshake successful' | xargs`); !strings.HasPrefix(order, heldUntilConnected) {
		t.Errorf("the home has not held back the catch-up: %s", order)
	}
}
