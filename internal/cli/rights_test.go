package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/spec"
)

// TestNamesOfRights: a tree file may have the capabilities and limits that a node can set, and no others.
func TestNamesOfRights(t *testing.T) {
	for key, known := range map[string][]string{"capabilities: [nope]": runner.CapabilityNames(), "ulimits: {nope: 1}": runner.LimitNames()} {
		_, err := spec.Parse("t", []byte("name: t\nchildren: [{id: a, run: ./a, "+key+"}]"))
		if err == nil {
			t.Fatalf("%s is accepted", key)
		}
		_, names, _ := strings.Cut(err.Error(), "one of ")
		names, _, _ = strings.Cut(names, ", not ")
		got := strings.Split(strings.TrimSpace(names), ", ")
		if slices.Sort(known); !slices.Equal(got, known) {
			t.Errorf("%s: a file may have %q, and the runner knows %q", key, got, known)
		}
	}
}
