package composedata

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestWritableFiles(t *testing.T) {
	withFolder := &tree.Program{Container: &tree.Container{Scratch: []string{"/etc/a.conf"}}}
	withVolume := &tree.Program{Container: &tree.Container{}, Volumes: []tree.Volume{{Name: "a", Path: "/etc/a.conf"}}}
	for name, c := range map[string]struct {
		file, kind string
		running    *tree.Program

		isCopied, canWait bool
		warning           string
	}{
		"a tracked file":          {file: "tracked.conf", kind: "scratch", isCopied: true},
		"a tracked database":      {file: "seed.db", kind: "scratch", isCopied: true},
		"a running service":       {file: "tracked.conf", kind: "scratch", running: withFolder, isCopied: true, canWait: true},
		"an untracked file":       {file: "own.conf", kind: "scratch", warning: "only a file that git tracks"},
		"a missing file":          {file: "missing.conf", kind: "scratch", warning: "does not exist"},
		"a tracked file as data":  {file: "tracked.conf", kind: "data", isCopied: true},
		"untracked data":          {file: "own.conf", kind: "data", warning: "volumes import"},
		"a database as data":      {file: "seed.db", kind: "data", warning: "a restart can lose rows"},
		"data in a running tree":  {file: "own.conf", kind: "data", running: withVolume},
		"a file that stays as is": {file: "tracked.conf", kind: "shipped"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := writeProject(t, "+tracked.conf +seed.db own.conf")
			project := loadProject(t, dir, "a: ./"+c.file+":/etc/a.conf\nx-selfware-volumes: {./"+c.file+": "+c.kind+"}")
			plan, err := NewRepeatable(project, dir, map[string]*tree.Program{"a": c.running})
			must(t, err)
			if m := plan.Mounts["a"][0]; (m.FirstContent != "") != c.isCopied || m.CanContentWait != c.canWait {
				t.Errorf("the first content is %q, and can wait: %t", m.FirstContent, m.CanContentWait)
			}
			warning := ""
			for _, f := range plan.FilesAsFolders {
				warning += f.Why
			}
			if (warning == "") != (c.warning == "") || !strings.Contains(warning, c.warning) {
				t.Errorf("the warning is %q, want %q", warning, c.warning)
			}
		})
	}
}
