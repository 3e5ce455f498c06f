package main

import (
	"fmt"

	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

// publishedDatabaseWarnings returns a warning for each port of a database that a tree file publishes.
func publishedDatabaseWarnings(t tree.Spec) (warnings []string) {
	for child, p := range programsOf(t) {
		for _, warning := range composedeploy.WarnOfDatabaseOnHostNetwork(child, p, "network: host") {
			warnings = append(warnings, "warning: "+warning)
		}
		for _, port := range composedeploy.ListPublishedDatabasePorts(p) {
			warnings = append(warnings, fmt.Sprintf("warning: %s; if only the cluster needs it, remove `publish` from its port %s",
				composedeploy.DescribePublishedDatabase(child, port), port.Name))
		}
	}
	return warnings
}

// portAndSecretWarnings returns the warnings about the published databases and the secret files of a Compose project.
// listsRisks is true if the command goes on to list the risky changes.
func portAndSecretWarnings(p *composedeploy.Project, listsRisks bool) (warnings []string) {
	for _, warning := range append(p.WarnOfPublishedDatabases(listsRisks), p.WarnOfByteOrderMarks()...) {
		warnings = append(warnings, "warning: "+show.Clean(warning))
	}
	return warnings
}
