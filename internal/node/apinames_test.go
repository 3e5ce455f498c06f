package node

import (
	"slices"
	"testing"
)

func TestAPINamesOutliveACorrection(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"typo", "n1"} {
		if _, err := Init(dir, Options{Name: name}); err != nil {
			t.Fatal(err)
		}
		if err := AddAPINames(dir, "all.lan", name+".lan"); err != nil {
			t.Fatal(err)
		}
	}
	if err := AddAPINames(dir, "n1.lan:7402"); err == nil {
		t.Error("a name with a port is accepted")
	}
	if got := readAPINames(dir); !slices.Equal(got, []string{"all.lan", "n1.lan", "typo.lan"}) {
		t.Errorf("the names are %q", got)
	}
}
