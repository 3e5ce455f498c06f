package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// TestFindsWhatWasLacking: once a program is there that could not be started, that is reported.
func TestFindsWhatWasLacking(t *testing.T) {
	g := newRig(t, Config{})
	missing := filepath.Join(t.TempDir(), "api")
	g.start(Spec{Key: "gone", Argv: []string{"/no/such/program"}})
	g.start(Spec{Key: "late", Argv: []string{missing}})
	if e := g.wait("late", Failed); !e.Unfit {
		t.Errorf("%+v", e)
	}
	if err := os.Symlink("/bin/true", missing); err != nil {
		t.Fatal(err)
	}
	g.wait("late", Found)
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.unfitSpecs) != 1 || g.unfitSpecs[0].spec.Key != "gone" {
		t.Errorf("it goes on looking for %v", g.unfitSpecs)
	}
}

// TestLimitOfLacking: the newest ones count.
func TestLimitOfLacking(t *testing.T) {
	g := newRig(t, Config{})
	for i := range maxUnfitSpecs + 5 {
		key := fmt.Sprint("k", i)
		g.start(Spec{Key: key, Argv: []string{"/no/such/program"}})
		g.wait(key, Failed)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.unfitSpecs) != maxUnfitSpecs || g.unfitSpecs[0].spec.Key != "k5" {
		t.Errorf("%d, from %s", len(g.unfitSpecs), g.unfitSpecs[0].spec.Key)
	}
}
