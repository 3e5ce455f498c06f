package show

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestAdviceOnAStuckMigration(t *testing.T) {
	for want, ch := range map[string]apitype.ChildStatus{
		"`selfware-node restart t/m`":          {Path: "t/m", Status: "running", Revision: 1},
		"`selfware-node stop t/m`":             {Path: "t/m", Status: "stopping"},
		"run with `selfware-node restart t/m`": {Path: "t/m", Status: "stopping", Revision: 2},

		"off, and only then end this run with `selfware-node restart t/m`": {Path: "t/m", Status: "pending", Revision: 1},
	} {
		var printed strings.Builder
		waiting := settlingTree{Wait: &Wait{W: &printed}}
		r := &apitype.Rollout{Status: "updating", Migration: "t/m", Correction: true}
		for r.Done = range 2 {
			waiting.updateStatus(apitype.TreeStatus{Name: "t", Rollout: r, Children: []apitype.ChildStatus{ch}})
		}
		if strings.Count(printed.String(), want+"\n") != 1 {
			t.Errorf("the wait must advise %s once:\n%s", want, &printed)
		}
		r.Status = "halted"
		if err := waiting.permanentFailure(false); err == nil || !strings.Contains(err.Error(), want+"; the deploy then") {
			t.Errorf("the error must advise %s: %v", want, err)
		}
	}
}

// Without auto_revert, the update is halted for good, and its status no longer names the migration.
func TestAdviceAfterAHaltForAStuckMigration(t *testing.T) {
	waiting := settlingTree{Wait: &Wait{W: new(strings.Builder)}}
	children := []apitype.ChildStatus{{Path: "t/m", Status: "running", Revision: 1}}
	for _, r := range []apitype.Rollout{{Status: "updating", Migration: "t/m"}, {Status: "halted"}} {
		waiting.updateStatus(apitype.TreeStatus{Name: "t", Revision: 2, Rollout: &r, Children: children})
	}
	const want = "`selfware-node restart t/m`; then continue with `selfware-node rollout resume t`"
	if err := waiting.permanentFailure(false); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("the error must advise %s: %v", want, err)
	}
}
