package releasedtext

import (
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/doctor"
)

// HasSupervisorGivenUp reports whether a child is down only because a supervisor above it has given up.
func HasSupervisorGivenUp(ch apitype.ChildStatus) bool {
	return ch.SupervisorGaveUp || strings.Contains("; "+ch.Reason, "; stopped since ") // it may follow other clauses
}

// BlamesFirewall reports whether a firewall between the nodes may be the cause of a finding.
func BlamesFirewall(f doctor.Finding) bool {
	return f.Firewall || strings.Contains(f.Remedy, "firewalls between the nodes")
}
