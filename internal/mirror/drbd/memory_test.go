package drbd

import (
	"testing"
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
