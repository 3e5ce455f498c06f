package importer

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestRunningServiceGetsItsCapabilitiesOnlyForRoot(t *testing.T) {
	service := imageCase{keys: "cap_add: [SYS_PTRACE]"}
	running := convertWithRunning(t, service, tree.Spec{}).Tree
	if c := running.Children[0].Program.Container; !c.CapabilitiesForRoot {
		t.Fatal("a new service gives its capabilities to all users")
	}
	running.Children[0].Program.Container.CapabilitiesForRoot = false // as version 0.8 has stored it
	if c := convertWithRunning(t, service, running).Tree.Children[0].Program.Container; !c.CapabilitiesForRoot {
		t.Error("a running service still gives its capabilities to all users")
	}
}
