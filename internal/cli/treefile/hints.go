package treefile

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/tree"
)

// localDirWarnings returns a warning for each child whose dir names a folder beside the tree file, which apply does not upload.
func localDirWarnings(file string, t tree.Spec) (warnings []string) {
	for child, p := range Programs(t) {
		if p.Dir == "" || filepath.IsAbs(p.Dir) || len(p.Files) > 0 || p.Container != nil {
			continue
		}
		if info, err := os.Stat(filepath.Join(filepath.Dir(file), p.Dir)); err == nil && info.IsDir() {
			warnings = append(warnings, fmt.Sprintf("warning: %s: `dir` is looked up on each node, from the node's working directory. "+
				"To upload the folder beside this file, write `files: %q` instead.", child, p.Dir))
		}
	}
	return warnings
}

// AdviseMemoryLimit tells a person that the key memory limits nothing, unlike in Docker.
func AdviseMemoryLimit(c *cli.Context, file string, t tree.Spec) {
	var unlimited []string
	for child, p := range Programs(t) {
		isLimited := p.Resources != nil && p.Resources.Memory+p.Resources.MemoryHigh > 0
		if FindChild(t, child).Placement.Memory > 0 && !isLimited {
			unlimited = append(unlimited, child)
		}
	}
	if len(unlimited) > 0 && console.IsTerminal(os.Stderr) {
		fmt.Fprintf(c.App.ErrWriter, "%s: `memory` is only a reservation, so nothing limits the memory of %s. For a limit, add `limits: {memory: SIZE}`\n", file, console.ShortList(unlimited))
	}
}
