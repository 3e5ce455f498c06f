package releasedtext

import (
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/doctor"
)

func TestSupervisorGaveUpByFieldOrPhrase(t *testing.T) {
	for child, want := range map[apitype.ChildStatus]bool{
		{SupervisorGaveUp: true, Reason: "any words"}:                true,
		{Reason: "stopped since shop gave up: shop/db, exit code 1"}: true,
		{Reason: "shop/web has stopped; stopped since shop gave up"}: true,
		{Reason: `exit code 1, and wrote "stopped since noon"`}:      false,
	} {
		if got := HasSupervisorGivenUp(child); got != want {
			t.Errorf("%q: got %t", child.Reason, got)
		}
	}
}

func TestFirewallIsBlamedByFieldOrPhrase(t *testing.T) {
	for finding, want := range map[doctor.Finding]bool{
		{Firewall: true, Remedy: "any words"}:                        true,
		{Remedy: "open the port in the firewalls between the nodes"}: true,
		{Remedy: "free disk space"}:                                  false,
	} {
		if got := BlamesFirewall(finding); got != want {
			t.Errorf("%q: got %t", finding.Remedy, got)
		}
	}
}
