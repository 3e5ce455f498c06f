package problems

import (
	"fmt"
	"testing"

	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/view"
)

func TestOtherWarningsDoNotHideAPostedWarning(t *testing.T) {
	w := newWorld(t)
	var others []notice.Notice
	for i := range view.MaxProblems {
		others = append(others, notice.Notice{Kind: notice.SiteLimitReached, Subject: fmt.Sprint("shop/web", i)})
	}
	w.r.Nodes = map[string]NodeReport{
		"id-n1": {Notices: others},
		"id-n2": {Notices: []notice.Notice{{Kind: notice.VolumeNearlyFull, Subject: "shop/data"}}},
	}
	if o := w.overview(); o.Watch != view.MaxProblems+1 || o.Problems[0].Kind != view.VolumeNearlyFull {
		t.Errorf("%d warnings, and the first is %s", o.Watch, o.Problems[0].ID)
	}
}
