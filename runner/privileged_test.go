package runner

import (
	"os"
	"path/filepath"
	"testing"
)

func TestPrivilegedHookAloneRunsAsTheNode(t *testing.T) {
	needRoot(t)
	g, s := newRig(t, Config{}), newStage(t)
	s.write("trace", "")
	for _, path := range []string{filepath.Dir(s.dir), s.dir, filepath.Join(s.dir, "trace")} {
		s.must(os.Chmod(path, 0o777))
	}
	who := mark("$(id -un) $(grep NoNewPrivs /proc/self/status | cut -f 2)")
	hooks := shellHooks(who, who)
	hooks[0].Privileged = true
	g.start(Spec{Dir: s.dir, Argv: hooks[1].Argv, User: "nobody", Sandbox: Sandbox{NoNewPrivs: true}, Hooks: &Hooks{BeforeStart: hooks}})
	s.reach("root 0 nobody 1 nobody 1")
}
