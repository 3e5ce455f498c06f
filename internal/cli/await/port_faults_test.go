package await

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestPortFaultsOfAppliedTreesAreNamed(t *testing.T) {
	faults := []apitype.Refusal{{Node: "n1", Reason: "cannot listen on 0.0.0.0:80/tcp: \x1b"}, {Node: "n2", Reason: "the same"}}
	http := apitype.PortAddress{Name: "http"}
	var out strings.Builder
	printPortFaults(&out, keepFaultyPorts([]apitype.Port{
		{Path: "blog/web", PortAddress: http, Faults: faults}, {Path: "shop/api", PortAddress: http}, {Path: "shop/web", PortAddress: http, Faults: faults},
	}, []string{"shop"}))
	got := out.String()
	if !strings.HasPrefix(got, "warning: the port shop/web:http does not work on n1") || !strings.Contains(got, "n2: cannot listen on 0.0.0.0:80/tcp") ||
		strings.Count(got, "\n") != 2 || strings.Contains(got, "\x1b") {
		t.Errorf("got %q", got)
	}
}

func TestPortIsDeadIfNoRunningNodeServesIt(t *testing.T) {
	ports := []apitype.Port{{Path: "shop/web", Faults: []apitype.Refusal{{Node: "n1"}}}}
	for status, want := range map[string]bool{"alive": false, "draining": false, "lost": true, "left": true} {
		nodes := []apitype.NodeStatus{{Name: "n1", Status: "alive"}, {Name: "n2", Status: apitype.NodeState(status)}}
		if got := findDeadPort(ports, nodes) != nil; got != want {
			t.Errorf("with a second node that is %s, the port counts as dead: %v", status, got)
		}
	}
}
