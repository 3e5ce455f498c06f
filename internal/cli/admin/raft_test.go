package admin

import (
	"testing"
	"time"

	"github.com/selfware/selfware/api/apitype"
)

// TestWhatIsReplaced: who is asked for a restore reads what comes, and what goes.
func TestWhatIsReplaced(t *testing.T) {
	saved := apitype.Saved{ClusterID: "c-old", At: time.Date(2026, 5, 4, 3, 2, 1, 0, time.Local), Trees: []string{"mill", "shop"}}
	now := apitype.Status{Cluster: apitype.ClusterStatus{ID: "c-new"}, Trees: []apitype.TreeStatus{{Name: "shop"}, {Name: "late"}}}
	const first = "FILE was saved on 2026-05-04 03:02:01 in cluster c-old, with the trees mill, shop.\n"
	if got, want := formatRestorePrompt("FILE", saved, now), first+
		"This is cluster c-new, with the trees shop, late. It keeps its id and its nodes. Its trees will be stopped, and the saved trees will be started.\n"+
		"If a node of c-old is still running, its children will run twice, even exclusive children. Continue?"; got != want {
		t.Errorf("another cluster:\n%s\nwant\n%s", got, want)
	}
	now.Cluster.ID = "c-old"
	if got, want := formatRestorePrompt("FILE", saved, now), first+
		"The backup does not contain the tree late, which will be stopped.\n"+
		"All nodes will return to the saved state, and all later changes will be lost. Continue?"; got != want {
		t.Errorf("the same cluster:\n%s\nwant\n%s", got, want)
	}
}
