package composedeploy

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestDeclaredPortOfDatabaseOnHostNetworkGetsNoWarning(t *testing.T) {
	for listen, want := range map[int]int{5432: 0, 9187: 1} {
		p := &tree.Program{Container: &tree.Container{Image: "postgres:17", HostNetwork: true}, Ports: []tree.Port{{At: 1, Listen: listen}}}
		if got := WarnOfDatabaseOnHostNetwork("db", p, "network: host"); len(got) != want {
			t.Errorf("with listen %d: %q", listen, got)
		}
	}
}
