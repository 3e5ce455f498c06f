package wellknown

import (
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestDeclaredPortOfDatabaseOnHostNetworkIsNotOpen(t *testing.T) {
	for listen, want := range map[int]bool{5432: false, 9187: true} {
		p := &tree.Program{Container: &tree.Container{Image: "postgres:17", HostNetwork: true}, Ports: []tree.Port{{At: 1, Listen: listen}}}
		if got := IsServerOpenOnMachine(p); got != want {
			t.Errorf("with listen %d: %v", listen, got)
		}
	}
}
