package treefile

import (
	"fmt"

	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/compose/composedeploy"
	"github.com/selfware/selfware/tree"
)

// publishedDatabaseWarnings returns a warning for each port of a database that a tree file publishes.
func publishedDatabaseWarnings(t tree.Spec) (warnings []string) {
	for child, p := range Programs(t) {
		for _, warning := range composedeploy.WarnOfDatabaseOnHostNetwork(child, p, "network: host") {
			warnings = append(warnings, "warning: "+warning)
		}
		for _, port := range composedeploy.ListPublishedDatabasePorts(p) {
			warnings = append(warnings, fmt.Sprintf("warning: port %d of the database %s will be published on all nodes, so other machines can reach it; "+
				"if only the cluster needs it, remove `publish` from its port %s", port.Publish, child, port.Name))
		}
	}
	return warnings
}

// portAndSecretWarnings returns the warnings about the exposed databases and the secret files of a Compose project.
func portAndSecretWarnings(p *composedeploy.Project) (warnings []string) {
	for _, warning := range append(p.WarnOfDatabasesOnHostNetwork(), p.WarnOfByteOrderMarks()...) {
		warnings = append(warnings, "warning: "+show.Clean(warning))
	}
	return warnings
}
