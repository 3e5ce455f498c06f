package importer

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestRunningCapabilitiesWaitForTheLevel(t *testing.T) {
	const keys = "cap_add: [SYS_PTRACE]"
	running := convertAtLevel(t, imageCase{keys: keys}, 7, tree.Spec{}).Tree
	if c := running.Children[0].Program.Container; !c.CapabilitiesForRoot {
		t.Fatal("a new service gives its capabilities to all users")
	}
	running.Children[0].Program.Container.CapabilitiesForRoot = false // as version 0.8 has stored it
	for _, c := range []struct {
		keys    string
		level   int
		forRoot bool
	}{{keys, 7, false}, {keys, 8, true}, {"cap_add: [SYS_ADMIN]", 7, true}} {
		p := convertAtLevel(t, imageCase{keys: c.keys}, c.level, running).Tree.Children[0].Program
		if p.Container.CapabilitiesForRoot != c.forRoot {
			t.Errorf("%+v: got %v", c, p.Container.CapabilitiesForRoot)
		}
	}
}
