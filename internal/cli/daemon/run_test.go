//go:build linux && !clientonly

package daemon

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// TestTries: starts count as failed again only if they follow one right after the other. What counted
// them is gone then: who starts the node while one waits is told at once.
func TestTries(t *testing.T) {
	dir := t.TempDir()
	file := loadStartFailures(dir).file
	if err := os.Mkdir(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	for want := range 3 {
		tries := loadStartFailures(dir)
		if again := loadStartFailures(dir); tries.failed != want || again.failed != 0 {
			t.Errorf("%d and %d starts have failed, not %d and 0", tries.failed, again.failed, want)
		}
		tries.recordFailure(t.Context())
	}
	long := time.Now().Add(-time.Minute)
	if err := os.Chtimes(file, long, long); err != nil || loadStartFailures(dir).failed != 0 {
		t.Errorf("a start a minute later counts as the next one (%v)", err)
	}
}
