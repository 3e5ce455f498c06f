package mirrortest

import (
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
)

// beginBackup starts a backup, and returns when the home reads its snapshot. The channel receives the result of the backup.
func (c *cluster) beginBackup(home *guest) <-chan error {
	result := make(chan error, 1)
	go func() {
		_, err := c.tryCommandFor(2*patience, "run-job", "t/sqlite/backup")
		result <- err
	}()
	home.run("until test -e /sys/fs/ext4/$(dmsetup info -c --noheadings -o blkdevname selfware0-snapshot)/errors_count; do sleep 0.2; done")
	return result
}

func TestFaultsDuringASnapshot(t *testing.T) {
	c := newClusterOn(t, hardware{}, gossip.WAN)
	c.applyTree(sqlite.child("256MiB") + slowBackup)
	home, standby := c.waitUntilProtected()
	w := c.startWriter(sqlite)
	w.pause.Store(int64(300 * time.Millisecond))
	w.waitForWrites()
	home.run("fallocate -l 128M " + sqliteData + "/open; sleep 1d >>" + sqliteData + "/open 2>&1 & echo $! >/run/holder") // for a long last pass

	t.Log("a snapshot that has no room for a change fails the backup, and not the write")
	result := c.beginBackup(home)
	home.run("loop=$(losetup -ln | awk '/deleted/ {print $1}'); " +
		`python3 -c "import fcntl, struct; fcntl.ioctl(open('$loop'), 0x4C04, struct.pack('32xQ12xI176x', 4096, 4))"`) // LOOP_SET_STATUS64, with a size limit
	home.writeFiller("more", 8)
	if err := <-result; err == nil || !strings.Contains(err.Error(), "has filled up or failed") {
		t.Errorf("the backup has ended with %v", err)
	}
	home.waitForScript("the snapshot is gone", hasNoSnapshot)
	w.checkNothingIsLost()

	t.Log("a move goes before a backup, which begins again on the new home")
	result = c.beginBackup(home)
	home.run("kill $(cat /run/holder)")
	t.Log(c.command("move", "t/sqlite"))
	c.waitUntilHomeIs(standby)
	w.checkNothingIsLost()
	check(t, <-result)
	for _, g := range c.guests {
		g.waitForScript("the snapshot is gone", hasNoSnapshot)
	}
	c.checkCopiesAreIdentical()
}
