package drbd

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestParseMemoryFiles(t *testing.T) {
	const pressure = "some avg10=9.00 avg60=2.00 avg300=0.50 total=9000000\nfull avg10=7.00 avg60=1.00 avg300=0.25 total=7000000\n"
	if got := parseTotalStall(pressure); got != 7*time.Second {
		t.Errorf("got a stall of %v, want 7s", got)
	}
	if got := parseTotalStall(""); got != 0 {
		t.Errorf("got a stall of %v without the file, want 0", got)
	}
	const memory = "MemTotal: 900000 kB\nMemAvailable:   50000 kB\nSwapFree: 1000 kB\nDirty: 200 kB\nWriteback: 40000 kB\nWritebackTmp: 7 kB\n"
	if got := parseSpareMemory(memory); got != 10800<<10 {
		t.Errorf("got %d spare bytes, want %d", got, 10800<<10)
	}
}

func TestGuardKillsOnlyIfTheWholeMachineIsStalled(t *testing.T) {
	for name, c := range map[string]struct {
		isFrozen, want                 bool
		stalledSeconds, spareMB, kills int
	}{
		"stalled":            {isFrozen: true, stalledSeconds: 9, spareMB: 10, want: true},
		"nothing is frozen":  {stalledSeconds: 9, spareMB: 10},
		"a short stall":      {isFrozen: true, stalledSeconds: 2, spareMB: 10},
		"a stalled cgroup":   {isFrozen: true, stalledSeconds: 9, spareMB: 500},
		"the kernel's kills": {isFrozen: true, stalledSeconds: 9, spareMB: 10, kills: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			var guard memoryGuard
			isStalledWith := func(stalledSeconds, kills int) bool {
				const format = "\nfull total=%d000000\nMemAvailable: %d000 kB\noom_kill %d\n"
				return guard.isStalled(c.isFrozen, func(string) ([]byte, error) { return fmt.Appendf(nil, format, stalledSeconds, c.spareMB, kills), nil })
			}
			if isStalledWith(100, 0) {
				t.Errorf("%s: a stall from before the freeze counts", name)
			}
			time.Sleep(stallTime)
			if got := isStalledWith(100+c.stalledSeconds, c.kills); got != c.want {
				t.Errorf("%s: got %v, want %v", name, got, c.want)
			}
		})
	}
}
