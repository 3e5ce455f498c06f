package node

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestContainerRangeIsCorrectedOnlyBeforeTheFirstRun(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	if _, err := Init(dir, Options{Name: "n1", ContainerRange: "10.8.0.0/24"}); err == nil {
		t.Error("a range without room for one node was accepted")
	}
	for _, o := range []Options{{Name: "n1", ContainerRange: "10.8.0.0/16"}, {ContainerRange: "10.9.0.0/16"}, {Name: "n2"}} {
		if _, err := Init(dir, o); err != nil {
			t.Fatal(err)
		}
	}
	s, err := Load(dir)
	if err != nil || s.ContainerRange != "10.9.0.0/16" {
		t.Fatalf("the range is %q, %v", s.ContainerRange, err)
	}
	if _, err = s.changeAddresses(dir, Options{ContainerRange: "10.7.0.0/16"}); err == nil || !strings.Contains(err.Error(), "network --range 10.7.0.0/16") {
		t.Errorf("a change after the first run: %v", err)
	}
}
