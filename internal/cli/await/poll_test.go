package await

import (
	"testing"

	"github.com/selfware/selfware/api/apitype"
)

func TestStoppedChildWithoutAReasonIsExplained(t *testing.T) {
	got := DescribeUnready(apitype.ChildStatus{Path: "saas/tenants/acme", Status: "stopped"})
	if want := "saas/tenants/acme (stopped): it runs after `selfware-node start saas/tenants/acme`"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
