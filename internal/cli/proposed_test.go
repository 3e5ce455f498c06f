package cli

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/view"
)

// Each proposed line goes through a real shell, and then through the parser of the command line.
func TestProposedCommandsWorkForAnyName(t *testing.T) {
	for _, name := range []string{"shop", "-x", "--json", "-x/a", "it's a; $name"} {
		for line, want := range map[string][]string{
			view.Action{Operation: "start", Target: name}.CommandLine():                       {"start", "--", name},
			view.Action{Operation: "scale", Target: name, Size: 3}.CommandLine():              {"scale", "--", name, "3"},
			view.Action{Operation: "move", Target: name, To: name, Group: true}.CommandLine(): {"move", "--to=" + name, "--group", "--", name},
			view.Action{Operation: "rollout-revert", Target: name, Version: 2}.CommandLine():  {"rollout", "revert", "--to=2", "--", name},
			cmdline.Format("secret set", name):                                                {"secret", "set", "--", name},
		} {
			out, err := exec.Command("sh", "-c", `printf '%s\n' `+line).Output()
			if err != nil {
				t.Fatalf("%s: %v", line, err)
			}
			got, err := reorderArgs(newRoot(nil), strings.Split(strings.TrimSuffix(string(out), "\n"), "\n"))
			if err != nil || !slices.Equal(got[1:], want) {
				t.Errorf("%s is read as %q (%v), want %q", line, got, err, want)
			}
		}
	}
}
