package treefile

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestDockerOptionsInPathsGetAWarning(t *testing.T) {
	for path, want := range map[string]int{"/data:ro": 4, "/data:rw,Z": 4, "/tmp:size=64m": 4, "/data": 0, "/data/ro": 0, "/logs/12:30": 0} {
		container := &tree.Container{Scratch: []string{path}, Mounts: []tree.Mount{{Path: path, Host: path}}}
		if got := mountOptionWarnings("shop/web", &tree.Program{Volumes: []tree.Volume{{Path: path}}, Container: container}); len(got) != want {
			t.Errorf("%s: got %q, want %d warnings", path, got, want)
		}
	}
}
