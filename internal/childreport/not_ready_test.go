package childreport

import (
	"testing"
	"time"

	"github.com/selfware/selfware/usage"
)

func TestReasonOfAChildThatWasNeverReadyReachesTheList(t *testing.T) {
	c := usage.ChildUsage{Path: "shop/web", NotReady: "status 503"}
	r := ForView(c, time.Now())
	if !c.Notable() || r.NotReadyYet != "status 503" || r.NotReady != "" {
		t.Errorf("notable: %v, report: %+v", c.Notable(), r)
	}
}
