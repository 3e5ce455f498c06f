package upload

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/tree"
)

func TestScratchFileWaitsUnlessItsServiceIsDown(t *testing.T) {
	for statuses, want := range map[string]bool{"": false, "backoff": true, "failed backoff": true, "backoff running": false, "pending": false} {
		status := apitype.TreeStatus{Children: []apitype.ChildStatus{{Path: "t/web", Supervisor: true}, {Path: "t/web2", Status: "failed"}}}
		for i, s := range strings.Fields(statuses) {
			status.Children = append(status.Children, apitype.ChildStatus{Path: fmt.Sprint("t/web/", i+1), Status: tree.Phase(s)})
		}
		if got := isDownAfterFailure(status, "t/web"); got != want {
			t.Errorf("a service whose instances are %q counts as down: %t", statuses, got)
		}
	}
}
