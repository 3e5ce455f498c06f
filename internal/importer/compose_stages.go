package importer

import (
	"fmt"
	"slices"

	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/tree"
)

// The dependencies of services become stages. A stage is a one_for_one supervisor below a rest_for_one
// root. So the stages start in order, but a child that crashes restarts alone, as it does in Compose. While a stage is not
// up, no child of a later stage can start or move, so a tree gets as few stages as possible.

// groupIntoStagesAndConnect completes the children with all that depends on the other services.
func (p *composeProject) groupIntoStagesAndConnect() error {
	p.findReferences()
	p.findProxyRoutes()
	if !p.isFlat() {
		p.assignStages()
	}
	p.d.assignChildIDs()
	if !p.hasImages() {
		return nil
	}
	aliases := p.listAliases()
	for _, s := range p.services {
		if s.c.hasImage() && p.src.checkSizeLimits() == nil {
			s.chooseUpdateOrder()
			s.convertPorts()
			s.convertHostNames(aliases)
		}
		if p.portCount > tree.MaxAddresses {
			return fmt.Errorf("with the service %q (%s), it has more than %d ports, which is the limit of a cluster; remove ports, or use network_mode: host",
				s.Name, formatPosition(s.Settings.File, s.Settings.Line), tree.MaxAddresses)
		}
	}
	p.addProjectRemarks()
	p.d.afterValidation = func() {
		p.writeNetworks()
		p.writeRoutes()
		p.writeSteps()
	}
	return nil
}

// assignStages puts each service into the latest stage that the services which need it allow. If one stage is enough,
// the tree has no stages.
func (p *composeProject) assignStages() {
	byChild := make(map[*child]*composeService)
	for _, s := range p.services {
		byChild[s.c] = s
	}
	most := 0
	for _, c := range slices.Backward(p.d.children) { // each child comes after its dependencies
		byChild[c].moveDependenciesAhead()
		most = max(most, byChild[c].laterStages)
	}
	for _, s := range p.services {
		if len(s.Dependencies) == 0 { // an earlier stage may need it without saying so in depends_on
			for _, user := range s.mentionedBy {
				s.laterStages = max(s.laterStages, user.laterStages)
			}
		}
	}
	p.d.hasStages = most > 0
	for _, s := range p.services {
		s.c.awaited = s.laterStages > 0
		if p.d.hasStages {
			s.c.group = fmt.Sprint("stage-", most-s.laterStages+1)
		}
	}
	slices.SortStableFunc(p.d.children, func(a, b *child) int { return byChild[b].laterStages - byChild[a].laterStages })
}

// moveDependenciesAhead puts the dependencies of the service into its own stage or into an earlier stage. Two images
// need no order for service_started, because a connection to a child waits while that child starts.
func (s *composeService) moveDependenciesAhead() {
	for _, on := range s.Dependencies {
		other := s.p.byName[on.Service]
		if other == nil || s.IsEnabled && !other.IsEnabled {
			continue
		}
		other.isDependency = true
		needed := s.laterStages + 1
		if on.Condition == compose.ConditionStarted && s.c.hasImage() && other.c.hasImage() && !other.usesHostNetwork() {
			needed = s.laterStages
		}
		other.laterStages = max(other.laterStages, needed)
	}
}

// noteDependencyInStages makes the service other a migration if the dependency waits for its exit, and notes what works
// differently in stages.
func (s *composeService) noteDependencyInStages(on compose.Dependency, other *composeService) {
	if on.Condition == compose.ConditionCompleted {
		other.convertToMigration()
		other.c.mustFinishFirst()
	}
	options := sectionFromCompose("depends_on.", on.Options)
	options.takeSetting("depends_on.condition", "depends_on.required")
	options.takeIfMatches("depends_on.restart", falsePattern)
	options.noteUntakenSettings(&s.c.notes, []skipReason{{"depends_on.restart", "a child does not restart with the stages before it"}})
	if on.Condition == compose.ConditionHealthy && other.c.findKey("readiness") == nil {
		other.c.addRemark("The HEALTHCHECK of an image is not used. Add readiness if later stages must wait for more than the start of this child.")
	}
}

// convertToMigration makes the service a child that is retried until it has exited successfully.
func (s *composeService) convertToMigration() {
	s.mustFinish = true
	s.c.setKey("restart_type", "transient", nil)
	for _, key := range []string{"probe", "readiness", "max_restarts", "on_exhausted"} {
		*s.c.findOrAddKey(key) = yamlEntry{key: key}
	}
	s.c.remarks = slices.DeleteFunc(s.c.remarks, func(remark string) bool { return remark == staysDownRemark })
}

// addProjectRemarks writes the comments at the top of a tree that has images.
func (p *composeProject) addProjectRemarks() {
	d := p.d
	if slices.ContainsFunc(d.children, func(c *child) bool { return c.findKey("mounts") != nil }) {
		d.addRemark("Save this file in the folder of the compose file, because relative paths start there.")
	}
	p.addDataRemarks()
}

// writeSteps lists what the user must do, at the end of the remarks of the tree.
func (p *composeProject) writeSteps() {
	if len(p.steps) > 0 {
		p.d.addRemark("Before you apply this file:")
	}
	for _, step := range p.steps {
		p.d.addRemark("  - %s", step)
	}
}
