package core

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestWhatCountsAsCode(t *testing.T) {
	other := tree.Files{Digest: "other"}
	for name, c := range map[string]struct {
		hasImage, isCode bool
		change           func(*tree.Program)
	}{
		"the command":                   {false, true, func(p *tree.Program) { p.Argv = []string{"v2"} }},
		"the folder":                    {false, true, func(p *tree.Program) { p.Dir = "/srv/v2" }},
		"shipped files":                 {false, true, func(p *tree.Program) { p.Files = []tree.Files{other} }},
		"a variable":                    {false, false, func(p *tree.Program) { p.Env = map[string]string{"A": "a"} }},
		"the image":                     {true, true, func(p *tree.Program) { p.Container.Folders = []tree.Files{other} }},
		"the name of the image":         {true, false, func(p *tree.Program) { p.Container.Image = "db:latest" }},
		"the command of a container":    {true, false, func(p *tree.Program) { p.Argv = []string{"v2"} }},
		"a shipped mount":               {true, true, func(p *tree.Program) { p.Container.Mounts = []tree.Mount{{Path: "/app", Files: other}} }},
		"the files in a scratch folder": {true, true, func(p *tree.Program) { p.Container.FirstContent = []tree.Mount{{Path: "/tmp", Files: other}} }},
		"the first content of a volume": {true, false, func(p *tree.Program) { p.Container.FirstContent = []tree.Mount{{Path: "/data", Files: other}} }},
	} {
		newProgram := func() *tree.Program {
			p := &tree.Program{Argv: []string{"v1"}, Volumes: []tree.Volume{{Name: "data", Path: "/data"}}}
			if c.hasImage {
				p.Container = &tree.Container{Image: "db:1", Folders: []tree.Files{{Digest: "image"}}, Scratch: []string{"/tmp"}}
			}
			return p
		}
		changed := newProgram()
		c.change(changed)
		if isCode := !sameCode(newProgram(), changed); isCode != c.isCode {
			t.Errorf("a change of %s counts as code: %v", name, isCode)
		}
	}
}
