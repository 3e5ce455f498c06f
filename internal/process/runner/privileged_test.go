package runner

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/need"
)

func TestPrivilegedHookAloneRunsAsTheNode(t *testing.T) {
	need.Root(t)
	g, s := newRig(t, Config{}), newStage(t)
	s.write("trace", "")
	for _, path := range []string{filepath.Dir(s.dir), s.dir, filepath.Join(s.dir, "trace")} {
		s.must(os.Chmod(path, 0o777))
	}
	who := mark("$(id -un) $(grep NoNewPrivs /proc/self/status | cut -f 2)")
	hooks := shellHooks(who, who)
	hooks[0].Privileged = true
	g.start(Spec{Dir: s.dir, Argv: hooks[1].Argv, User: "nobody", NoNewPrivs: true, Hooks: &Hooks{BeforeStart: hooks}})
	s.reach("root 0 nobody 1 nobody 1")
}

// TestPrivilegedHookSkipsEnvFileOfChild: the child's user cannot set a variable of a process that runs as root.
func TestPrivilegedHookSkipsEnvFileOfChild(t *testing.T) {
	s, g := newUserStage(t), newRig(t, Config{})
	s.file("root.env", "A=root", 0, 0o600)
	s.file("own.env", "B=own", childUID, 0o600)
	s.file("app/replaceable.env", "C=replaceable", 0, 0o600)
	echo := []string{"sh", "-c", `echo "$A,$B,$C,$D"`}
	g.start(Spec{
		Argv: echo, User: childUser, Dir: s.dir, Env: []string{"D=env"}, EnvFile: "root.env", MoreEnvFiles: []string{"own.env", "app/replaceable.env"},
		Hooks: &Hooks{AfterStop: []Hook{{Argv: []string{"sh", "-c", echo[2] + " >trace"}, Privileged: true}}},
	})
	g.wait("c", Exited)
	s.expect("root,,,env")
	if got := g.output("c", "stdout", nil); got != "root,own,replaceable,env\n" {
		t.Errorf("the program has %q", got)
	}
}

func TestPrivilegedHookRefusesProgramOfChild(t *testing.T) {
	s, g := newUserStage(t), newRig(t, Config{})
	s.folder("deploy", deployerUID, 0o755)
	for name, uid := range map[string]int{"safe": 0, "deploy/safe": deployerUID, "own": childUID, "app/replaceable": 0} {
		s.file(name, "#!/bin/sh\n", uid, 0o755)
	}
	for program, refused := range map[string]bool{"./safe": false, "deploy/safe": false, "./own": true, "app/replaceable": true, "replaceable": true} {
		g.start(Spec{
			Argv: []string{"/bin/true"}, User: childUser, Dir: s.dir, Env: []string{"PATH=" + s.at("app")},
			Hooks: &Hooks{BeforeStart: []Hook{{Argv: []string{program}, Privileged: true}}},
		})
		if e := g.wait("c", Exited, Failed); strings.Contains(e.Err, "can change or replace") != refused || (e.Kind == Failed) != refused {
			t.Errorf("%s: %s", program, e)
		}
	}
}
