package mirrortest

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/wait"
)

const (
	sqliteData = sqliteFolder + "/data"
	// slowBackup leaves room for the stalls of an emulated guest.
	slowBackup = "    backup: {schedule: manual, max_pause: 20s}\n"
	// hasNoSnapshot is a script for a guest with one mirror.
	hasNoSnapshot = "! dmsetup info selfware0-snapshot && test $(losetup -ln | wc -l) = 2"
)

// writeFiller writes a file without zeros into the volume of sqlite.
func (g *guest) writeFiller(name string, mebibytes int) {
	g.run(fmt.Sprintf("yes %s | head -c 8M >/run/filler; for i in $(seq %d); do echo /run/filler; done | xargs cat | "+
		"dd of=%s/%[1]s bs=1M iflag=fullblock oflag=direct status=none", name, mebibytes/8, sqliteData))
}

// expectSmallCatchUps fails the test if DRBD has ever begun to compare more than this on a home.
func (g *guest) expectSmallCatchUps(mebibytes int) {
	g.t.Helper()
	largest := g.run("dmesg | grep -o 'will sync [0-9]*' | cut -d' ' -f3 | sort -n | tail -1")
	if kibibytes, err := strconv.Atoi(largest); err != nil || kibibytes > mebibytes<<10 {
		g.t.Errorf("a catch-up has covered %q KiB, want at most %d MiB", largest, mebibytes)
	}
}

func (g *guest) waitForScript(what, script string) {
	g.t.Helper()
	waitFor(g.t, what, func() error {
		_, err := g.tryRun(script)
		return err
	})
}

// backUpSQLite makes a backup, and returns its pause.
func (c *cluster) backUpSQLite() time.Duration {
	_, err := c.tryCommandFor(5*patience, "run-job", "t/sqlite/backup")
	check(c.t, err)
	return c.waitForVolumes("the backup is listed", func(v volume) bool { return v.Backup != nil })[0].Backup.Paused
}

func TestEarlyCopySkippedZerosAndSnapshots(t *testing.T) {
	c := newClusterOn(t, hardware{}, gossip.WAN)
	c.applyTree(sqlite.child(""))
	w := c.startWriter(sqlite)
	w.pause.Store(int64(300 * time.Millisecond))
	w.waitForWrites()
	c.guestNamed(c.waitForVolumes("the volume is plain", isPlain)[0].Node).writeFiller("filler", 16)

	t.Log("the first catch-up skips zeros")
	c.applyTree(sqlite.child("256MiB") + slowBackup)
	t.Log(c.command("apply", c.treeFile(), "--wait"))
	home, standby := c.waitUntilProtected()
	home.expectSmallCatchUps(64)
	w.checkNothingIsLost()

	t.Log("the mirror grows below a snapshot, and skips zeros")
	home.run(`(until dmsetup table selfware0 | grep -q origin; do sleep 0.1; done; exec sleep 1d </dev/$(` +
		`dmsetup info -c --noheadings -o blkdevname selfware0-snapshot)) >/dev/null 2>&1 & echo $! >/run/reader`)
	t.Log("the backup has paused for", c.backUpSQLite())
	// The reader keeps the snapshot, but the end of the backup detaches it. The test attaches it again, as if the backup still ran.
	home.waitForScript("the snapshot is detached", "dmsetup table selfware0 | grep linear")
	home.run(`dmsetup table selfware0 | awk '{print $1, $2, "snapshot-origin", $4}' | dmsetup load selfware0 && ` +
		"dmsetup resume --nolockfs --noudevsync selfware0")
	c.applyTree(sqlite.child("512MiB") + slowBackup)
	home.waitForScript("the file system has grown", "test $(df -m --output=size "+sqliteData+" | tail -1) -gt 400")
	c.waitUntilProtected()
	home.expectSmallCatchUps(64)
	home.run("dmsetup status selfware0-snapshot | grep / && dmsetup table selfware0 | grep origin")

	t.Log("the kernel frees a snapshot whose last user is killed")
	home.run("kill -9 $(cat /run/reader)")
	home.waitForScript("the snapshot is gone", hasNoSnapshot)
	c.backUpSQLite()
	home.waitForScript("the layer is idle", hasNoSnapshot+" && dmsetup table selfware0 | grep linear")
	c.checkCopiesAreIdentical()
	w.checkNothingIsLost()

	t.Log("the standby has everything, and can make the volume plain again")
	home.cutPower()
	c.waitUntilHomeIs(standby)
	w.checkNothingIsLost()
	c.command("apply", c.writeTree(sqlite.child("")), "--yes")
	c.waitForVolumes("the volume is plain", isPlain)
	w.checkNothingIsLost()
	standby.run("! dmsetup info selfware0 && ! grep 'while it is in use' /run/system/log")
}

// BenchmarkEmptyTebibyte reports how long a new mirror takes from its formatting until it is protected.
func BenchmarkEmptyTebibyte(b *testing.B) {
	c := newClusterOn(b, hardware{storeGiB: 1200, memoryMiB: 900}, gossip.WAN)
	c.applyTree(sqlite.child("1TiB"))
	c.waitForVolumes("the image is formatted", func(v volume) bool { return v.Mirror != nil && v.Mirror.State != "converting" })
	start := time.Now()
	c.waitUntilProtected()
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(time.Since(start).Seconds(), "s")
}

// measureCommits returns the commits per second of the next seconds.
func (w *writer) measureCommits() float64 {
	const duration = 15 * time.Second
	before := len(w.confirmedSoFar())
	wait.Sleep(w.c.t.Context(), duration)
	return float64(len(w.confirmedSoFar())-before) / duration.Seconds()
}

// BenchmarkCatchUp reports the commits per second of one client, before and while a standby that has lost its image catches up.
func BenchmarkCatchUp(b *testing.B) {
	c := newClusterOn(b, hardware{}, gossip.WAN)
	c.applyTree(sqlite.child("4GiB"))
	home, standby := c.waitUntilProtected()
	w := c.startWriter(sqlite)
	w.pause.Store(int64(time.Millisecond))
	w.waitForWrites()
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(w.measureCommits(), "commits/s-before")
	standby.run(`sed -i 's/"complete":true,//' /run/disk/store/mirrors/*/state`)
	standby.killProcess("agent")
	home.waitForScript("the standby catches up", "grep SyncSource /proc/drbd")
	b.ReportMetric(w.measureCommits(), "commits/s-during")
	b.Log(home.run("grep speed /proc/drbd"))
	w.checkNothingIsLost()
}

// measureCatchUp returns how many MiB this home still has to compare, and how many it then compares per second.
func (g *guest) measureCatchUp() (left, rate float64) {
	readLeft := func() float64 {
		kibibytes, err := strconv.ParseFloat(g.run("grep -o 'oos:[0-9]*' /proc/drbd | cut -d: -f2"), 64)
		check(g.t, err)
		return kibibytes / 1024
	}
	left, start := readLeft(), time.Now()
	wait.Sleep(g.t.Context(), time.Minute)
	return left, (left - readLeft()) / time.Since(start).Seconds()
}

// BenchmarkCatchUpAfterPowerCut reports how long a well-used mirror of 4 GiB stays unprotected once its old home is back. DRBD
// compares each extent of 4 MiB to which that home has written, so one block in each extent stands for long use. The times
// follow from the rates of one minute with three commits per second, and of one minute without commits.
func BenchmarkCatchUpAfterPowerCut(b *testing.B) {
	c := newClusterOn(b, hardware{}, gossip.WAN)
	c.applyTree(sqlite.child("4GiB"))
	home, standby := c.waitUntilProtected()
	w := c.startWriter(sqlite)
	w.pause.Store(int64(300 * time.Millisecond))
	w.waitForWrites()
	home.run("cd " + sqliteData + ` && fallocate -l 3600M used && ` +
		`perl -e 'open F, "+<used"; sysseek(F, $_ << 22, 0) and syswrite(F, "x") or die for 0..899' && sync used`)
	home.cutPower()
	c.waitUntilHomeIs(standby)
	w.checkNothingIsLost()
	c.repairEverything()
	standby.waitForScript("the old home catches up", "grep SyncSource /proc/drbd")
	total, rateInUse := standby.measureCatchUp()
	w.pause.Store(int64(time.Hour))
	_, idleRate := standby.measureCatchUp()
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(total, "MiB")
	b.ReportMetric(total/rateInUse/60, "minutes-in-use")
	b.ReportMetric(total/idleRate/60, "minutes-idle")
}

// BenchmarkSnapshot reports the pause of a backup with 200 MiB and with 2 GiB of open files. They are allocated and not written,
// which would take an emulated guest too long.
func BenchmarkSnapshot(b *testing.B) {
	c := newClusterOn(b, hardware{}, gossip.WAN)
	c.applyTree(sqlite.child("3GiB") + slowBackup)
	home, _ := c.waitUntilProtected()
	w := c.startWriter(sqlite)
	w.pause.Store(int64(300 * time.Millisecond))
	w.waitForWrites()
	home.run("sleep 1d >>" + sqliteData + "/open 2>&1 &")
	b.ReportMetric(0, "ns/op")
	for _, size := range []string{"200MiB", "2GiB"} {
		home.run("fallocate -l " + size + " " + sqliteData + "/open")
		b.ReportMetric(c.backUpSQLite().Seconds(), "s/"+size)
	}
	w.checkNothingIsLost()
}
