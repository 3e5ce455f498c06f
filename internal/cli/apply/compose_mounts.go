package apply

import (
	"slices"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/spec"
)

// listRisksOfMounts returns what the mounts of the project lose or leave behind.
func (d *composeDeploy) listRisksOfMounts(plan apitype.Plan) risk.List {
	risks, warning := d.ListDataLeftBehind(d.c.Context, d.fetchFirstDeploy)
	if warning != "" {
		d.printEachWarning([]string{warning})
	}
	databases := d.ListRisksOfLoneDatabases()
	if !spec.ChangesFile(plan.Changes) { // nothing restarts, so there is nothing to refuse
		for _, r := range databases {
			d.printEachWarning([]string{r.String()})
		}
		databases = nil
	}
	return slices.Concat(risks, d.ListRisksOfLogFolders(), databases)
}

// fetchFirstDeploy returns when the running tree was first deployed, or the zero time if the cluster no longer knows.
func (d *composeDeploy) fetchFirstDeploy() time.Time {
	revisions, _ := d.cl.Versions(d.c.Context, d.Tree.Name) // the deploy itself reports a cluster that does not answer
	for _, revision := range revisions {
		if revision.Number == 1 {
			return revision.AppliedAt
		}
	}
	return time.Time{}
}
