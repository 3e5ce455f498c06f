package node

import (
	"fmt"
	"slices"
	"testing"
)

func TestReportedKeepsTheNewestStarts(t *testing.T) {
	dir := t.TempDir()
	if got := readReportedStarts(dir); len(got) != 0 {
		t.Fatalf("a new data dir has %q", got)
	}
	var all []string
	for i := range maxReported + 3 {
		all = append(all, fmt.Sprint("boot", i))
		if err := addReportedStart(dir, all[i]); err != nil {
			t.Fatal(err)
		}
	}
	if got := readReportedStarts(dir); !slices.Equal(got, all[3:]) {
		t.Errorf("got %q, want %q", got, all[3:])
	}
}
