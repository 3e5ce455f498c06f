package watcher

import (
	"os"
	"slices"
	"testing"
)

func TestOnlyUnchangedPartsOfFilesAreGivenBack(t *testing.T) {
	got := cleanAreas(`1000-2000 r-xp 00000000 fe:00 7 /bin/x
Anonymous: 0 kB
2000-3000 r--p 00001000 fe:00 7 /bin/x
Anonymous: 4 kB
3000-4000 rw-p 00002000 fe:00 7 /bin/x
Anonymous: 0 kB
4000-5000 r--p 00000000 00:00 0
Anonymous: 0 kB
5000-6000 r-xp 00000000 00:00 0 [vdso]
Anonymous: 0 kB
`)
	if !slices.Equal(got, []area{{0x1000, 0x2000}}) {
		t.Errorf("%x", got)
	}
}

func TestNoLargeFolioFitsInAMappingOfTheBinary(t *testing.T) {
	GiveBack()
	GiveBack()
	smaps, err := os.ReadFile("/proc/self/smaps")
	parts := cleanAreas(string(smaps))
	if err != nil || len(parts) <= len(binaryAreas()) {
		t.Fatalf("%x: %v", parts, err)
	}
	for _, a := range parts {
		if a.to-a.from > stripe {
			t.Errorf("%x", a)
		}
	}
}

// Bolt unmaps its file when that grows. Whatever has those addresses later would be zeroed.
func TestMappedDataIsNotTakenForTheBinary(t *testing.T) {
	if got := cleanAreas("1000-2000 r--s 00000000 fe:00 8 /data/raft.db\nAnonymous: 0 kB\n"); got != nil {
		t.Errorf("%x", got)
	}
}
