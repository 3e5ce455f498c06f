package upgrade

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/release"
)

// TestLeaderIsOlderThanAnotherNode: the node that the command asks may be as old as the leader.
func TestLeaderIsOlderThanAnotherNode(t *testing.T) {
	asked := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"version": "previous", "level": %d}`, release.PreviousLevel)
	}))
	defer asked.Close()
	cl, err := client.New(client.Config{API: asked.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	for other, want := range map[string]bool{"previous": false, "this": true} {
		st := apitype.Status{Cluster: apitype.ClusterStatus{Level: release.PreviousLevel}, Nodes: []apitype.NodeStatus{{Version: "previous"}, {Version: other}}}
		if got := leaderIsOlder(t.Context(), cl, st, "this"); got != want {
			t.Errorf("beside a node of version %s: %t", other, got)
		}
	}
}
