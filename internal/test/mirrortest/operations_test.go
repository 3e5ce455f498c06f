package mirrortest

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/imagetest"
)

func isPlain(v volume) bool { return v.Status == "ready" && v.Mirror == nil }

func TestConversionGrowthExportAndImport(t *testing.T) {
	c := newCluster(t)
	c.applyTree(sqlite.child(""))
	w := c.startWriter(sqlite)
	w.waitForWrites()

	t.Log("a volume that does not fit stays plain")
	c.applyTree(sqlite.child("100GiB"))
	c.waitForVolumes("the conversion has failed", func(v volume) bool { return v.Mirror != nil && strings.Contains(v.Mirror.Why, "not enough disk space") })
	c.waitForProblem("volume_unprotected")
	if _, err := c.tryCommand("apply", c.treeFile(), "--wait"); err == nil || !strings.Contains(err.Error(), "cannot convert the volume t/sqlite") {
		t.Errorf("apply --wait after a failed conversion: %v", err)
	}
	w.checkNothingIsLost()

	t.Log("so does a volume with too much data")
	home := c.guestNamed(c.waitForVolumes("the volume is ready", func(v volume) bool { return v.Status == "ready" })[0].Node)
	home.writeFiller("filler", 64)
	c.applyTree(sqlite.child("65MiB"))
	c.waitForVolumes("the conversion has failed", func(v volume) bool { return v.Mirror != nil && strings.Contains(v.Mirror.Why, "raise mirror") })
	home.run("rm " + sqliteData + "/filler")
	w.checkNothingIsLost()

	t.Log("a plain volume becomes a mirror")
	c.applyTree(sqlite.child("64MiB"))
	if output, err := c.tryCommand("apply", c.treeFile(), "--wait"); err != nil || strings.Contains(output, "because it is being converted") {
		t.Errorf("apply --wait has not waited for the conversion: %v\n%s", err, output)
	}
	home, _ = c.waitUntilProtected()
	w.checkNothingIsLost()

	t.Log("a size that does not fit can be taken back")
	c.applyTree(sqlite.child("100GiB"))
	c.waitForProblem("volume_stuck")
	c.waitForVolumes("the mirror keeps its size", func(v volume) bool { return isProtected(v) && v.Mirror.Size == 64<<20 })

	t.Log("a full mirror grows while it is in use")
	const folder = "/run/disk/store/volumes/t/sqlite/data"
	home.run("fallocate -l $(($(df -k --output=avail " + folder + " | tail -1) - 4000))K " + folder + "/filler")
	c.waitForProblem("volume_nearly_full")
	c.applyTree(sqlite.child("128MiB"))
	waitFor(t, "the file system has grown", func() error {
		home, _ = c.waitUntilProtected()
		_, err := home.tryRun("test $(df -m --output=size " + folder + " | tail -1) -gt 100 && rm " + folder + "/filler")
		return err
	})
	w.checkNothingIsLost()

	t.Log("an export is imported again")
	archive := filepath.Join(c.dir, "archive.tar")
	c.command("stop", "t/sqlite")
	c.command("volumes", "export", "t/sqlite", archive)
	c.command("volumes", "import", "t/sqlite", archive, "--replace")
	c.command("start", "t/sqlite")
	w.checkNothingIsLost()
	home, standby := c.waitUntilProtected()
	home.cutPower()
	c.waitUntilHomeIs(standby)
	w.checkNothingIsLost()
	c.repairEverything()
	c.waitUntilProtected() // a node that is away during the conversion and the next election keeps its image as a stranded copy

	t.Log("a mirror becomes a plain volume")
	c.command("apply", c.writeTree(sqlite.child("")), "--yes")
	c.waitForVolumes("the volume is plain", isPlain)
	w.checkNothingIsLost()

	t.Log("its removal deletes all images")
	c.command("stop", "t/sqlite")
	c.command("volumes", "remove", "t/sqlite")
	for _, g := range c.guests {
		waitFor(t, g.name()+" has no images", func() error {
			_, err := g.tryRun(`test -z "$(ls /run/disk/store/mirrors; losetup; grep cs: /proc/drbd; pgrep -x selfware-guard)"`)
			return err
		})
	}
}

func TestStaleStandbyNeedsPromote(t *testing.T) {
	c, w, home, standby := startDatabase(t, sqlite)
	if _, err := c.tryCommand("volumes", "promote", "t/sqlite", "--node", standby.name(), "--lose-writes"); err == nil || !strings.Contains(err.Error(), "is in use on") {
		t.Errorf("promote while the home works: %v", err)
	}
	standby.cutPower()
	c.waitForVolumes("the standby is dropped", func(v volume) bool { return !isProtected(v) })
	w.waitForWrites()
	home.cutPower()
	standby.powerOn()
	standby.waitForBoot()
	c.waitForProblem("volume_unavailable")
	t.Log(c.tryCommand("status"))
	c.command("volumes", "promote", "t/sqlite", "--node", standby.name(), "--lose-writes")
	w.waitForWrites()
	if len(w.findLostWrites()) == 0 {
		t.Error("the check of confirmed writes has not noticed the writes that only the lost home had")
	}
	w.forgetConfirmed()
	c.repairEverything()
	c.waitUntilProtected()
	c.waitUntilHomeIs(standby)
	w.checkNothingIsLost()
	c.checkCopiesAreIdentical()
}

func TestWeeklyComparisonRepairsTheStandby(t *testing.T) {
	c, w, _, standby := startDatabase(t, sqlite)
	standby.run(`cd /run/disk/store/mirrors/*; echo damage | dd of=image bs=1M seek=60 conv=notrunc,fsync status=none; ` +
		`sed -i 's/"verified_at":[0-9]*/"verified_at":1/' state`)
	standby.killProcess("agent")
	c.waitForProblem("volume_copies_differ")
	c.checkCopiesAreIdentical()
	w.checkNothingIsLost()
}

// TestGroupFailsOverTogether has mirror on one child only. The other child shares a volume with it.
func TestGroupFailsOverTogether(t *testing.T) {
	c := newCluster(t)
	const appender = `  - {id: appender, run: [sh, -c, 'while echo x >>"$VOLUME_UPLOADS/log" && sync "$VOLUME_UPLOADS/log"; do sleep 3; done'], volumes: {uploads: {shared: true}}}` + "\n"
	shared := func(size string) string {
		return strings.Replace(sqlite.child(size), "[sqlite]", "{sqlite: {shared: false}, uploads: {shared: true}}", 1)
	}
	c.applyTree(shared(""), appender)
	w := c.startWriter(sqlite)
	w.waitForWrites()
	c.applyTree(shared("64MiB"), appender)
	home, standby := c.waitUntilProtected()
	w.checkNothingIsLost()
	before := home.run("cat /run/disk/store/volumes/t/uploads/data/log; sync")
	home.setLink("nomaster")
	c.waitUntilHomeIs(standby)
	w.checkNothingIsLost()
	waitUntil(t, "the other child writes again", func() bool {
		after, _ := standby.tryRun("cat /run/disk/store/volumes/t/uploads/data/log")
		return len(after) > len(before)
	})
	c.repairEverything()
	c.waitUntilProtected()
	c.command("move", "t/appender")
	c.waitUntilHomeIs(home)
	w.checkNothingIsLost()
	c.checkCopiesAreIdentical()
}

// TestContainerFailsOver has an image with content at the volume's path, which a new volume gets.
func TestContainerFailsOver(t *testing.T) {
	c := newCluster(t)
	image := imagetest.Tiny(t, imagetest.Options{Files: []imagetest.File{{Path: "/data/"}, {Path: "/data/log", Data: "image\n"}}})
	const child = "  - {id: box, image: %q, user: app, network: host, run: [sh, -c, 'echo started >>/data/log; sync; exec sleep 100000'], volumes: {data: /data}, mirror: 64MiB}\n"
	c.applyTree(fmt.Sprintf(child, "docker-archive:"+image.Archive(t, "example.com/box:1")))
	waitForLog := func(g *guest, starts int) {
		waitFor(t, "the container has written on "+g.name(), func() error {
			log, err := g.tryRun("cat /run/disk/store/volumes/t/data/data/log && sync")
			if err == nil && (!strings.HasPrefix(log, "image\n") || strings.Count(log, "started") < starts) {
				err = errors.New(log)
			}
			return err
		})
	}
	home, standby := c.waitUntilProtected()
	waitForLog(home, 1)
	home.setLink("nomaster")
	waitForLog(standby, 2)
	if why := c.command("why", "t/box"); !strings.Contains(why, "it failed over from "+home.name()) || !strings.Contains(why, "not protected") {
		t.Errorf("why does not show the failover:\n%s", why)
	}
	c.repairEverything()
	c.waitUntilProtected()
	c.command("move", "t/box")
	waitForLog(home, 3)

	t.Log("a new image keeps the data")
	image = imagetest.Tiny(t, imagetest.Options{Files: []imagetest.File{{Path: "/data/"}, {Path: "/data/log", Data: "other\n"}}})
	c.applyTree(fmt.Sprintf(child, "docker-archive:"+image.Archive(t, "example.com/box:2")))
	waitForLog(home, 4)
	c.waitUntilProtected()
}

func TestBackupAndRestore(t *testing.T) {
	c := newCluster(t)
	c.applyTree(sqlite.child("96MiB") + slowBackup)
	w := c.startWriter(sqlite)
	w.waitForWrites()
	c.waitUntilProtected()
	w.pause.Store(int64(time.Hour)) // the last row is confirmed long before the backup
	c.command("run-job", "t/sqlite/backup")
	c.waitUntilProtected()
	c.applyTree(sqlite.child("64MiB") + slowBackup)
	c.command("volumes", "restore", "t/sqlite", "--yes")
	if size := c.waitForVolumes("the volume is protected", isProtected)[0].Mirror.Size; size != 96<<20 {
		t.Errorf("the restore has changed the size of the mirror to %d", size)
	}
	if lost := w.findLostWrites(); len(lost) > 0 {
		t.Errorf("the restored volume lacks %d rows from before its backup", len(lost))
	}
}
