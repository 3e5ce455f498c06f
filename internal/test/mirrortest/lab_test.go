package mirrortest

import "testing"

// TestDiskHangsAndLosesItsCache checks the lab itself.
func TestDiskHangsAndLosesItsCache(t *testing.T) {
	c := newMachines(t, hardware{guests: 1, storeGiB: 1200})
	g := c.guests[0]
	g.powerOn()
	const overwrite = "dd if=/dev/urandom of=/run/disk/file bs=1M count=1 oflag=direct conv=notrunc status=none"
	const sum = "cksum /run/disk/file"
	g.run(overwrite + "; sync; fsfreeze -f /run/disk; fsfreeze -u /run/disk; mount -o remount,commit=600 /run/disk")
	unflushed := g.run(overwrite + "; " + sum)
	g.hangStoreDisk()
	g.run("(" + overwrite + "; touch /run/written) >/dev/null 2>&1 & sleep 2; test ! -e /run/written")
	g.cutPower()
	g.powerOn()
	if g.run(sum) == unflushed {
		t.Error("a write has survived the power cut without a flush")
	}
}
