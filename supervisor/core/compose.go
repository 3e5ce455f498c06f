package core

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
)

// This file is about trees that were applied as a Compose project. Their migrations are protected (migrations.go),
// and an updated worker can fail the update even after its trial.

// composeProject keeps the state of a Compose project, and knows which workers its migrations protect.
type composeProject struct {
	*deploys

	composeState
}

// dependencyGrace is how long after a dependency has come back its restart still explains a crash.
const dependencyGrace = 5 * time.Second

// composeState is the state that only a Compose project has.
type composeState struct {
	// IsProject is Edit.Compose of the last Edit that was no rollback.
	IsProject bool `json:"project,omitempty"`
	// Migrations is replaced, never modified.
	Migrations []migrationRun `json:"migrations,omitempty"`
	// FirstDeploy is explained in first_deploy.go.
	FirstDeploy firstDeployStage `json:"first_deploy,omitempty" level:"6"`
	// Succeeded has the program with which each migration has last finished, by path. It is replaced, never modified.
	Succeeded map[string]*tree.Program `json:"succeeded,omitempty" level:"6"`
	// OldForms has the services whose change of form waits (old_forms.go). It is replaced, never modified.
	OldForms []tree.ChildSpec `json:"old_forms,omitempty" level:"6"`
	// Variables is explained in variables.go. It is replaced, never modified.
	Variables []string `json:"variables,omitempty" level:"8"`
}

// IsCompose reports whether the tree is a Compose project.
func (t *Tree) IsCompose() bool { return t.compose.IsProject }

// SetCompose says whether a new tree is a Compose project, as Edit.Compose does later. Call it before the first Step.
func (t *Tree) SetCompose(isProject bool) { t.compose.IsProject = isProject }

// reopenTrialAfterCrash puts the worker n on trial again if its end must fail the update, although n has passed its trial.
// It returns the rollout group of n, or nil.
func (ur *updater) reopenTrialAfterCrash(n *node, ev *tree.ChildEvent) *rolloutGroup {
	switch r := ur.updates.rollout; {
	case !ur.compose.IsProject, !ur.updates.deploysRevision(), r.Phase != tree.RolloutUpdating:
	case ev.Reason == tree.ExitNormal, ev.OOM == tree.OOMMachine:
	case ur.wasFailing(n), n.isInUpdate(), n.job != nil, !ur.updates.isInRollout(n), ur.nodes.hasRestartingDependency(n):
	case ur.updates.keepsItsProgram(n) && ur.updates.recordedRevision(n) <= r.BaseRevision: // it has not been updated
	case !ur.hasSameWorker(ur.pools.currentShape().Outline(*r.Base), n.pathInSpec(), n.spec):
		if ur.oldRulesLackKeptCode() {
			r.HasLateCrash = true
		}
		ur.updates.recordServedCode(n)
		ur.updates.repeatTrial(n)
		return ur.updates.rolloutGroupOf(n)
	}
	return nil
}

// hasRestartingDependency reports whether a worker that n starts after is down, or has just come back while n was running.
func (ni *nodeIndex) hasRestartingDependency(n *node) bool {
	restarts := func(y *node) bool {
		if !y.life.isServing() {
			return !y.life.hasFinished()
		}
		return y.life.servingSince() > n.life.Since && ni.at.Time < y.life.servingSince()+dependencyGrace
	}
	return slices.ContainsFunc(ni.dependenciesOf(n), func(path string) bool {
		return slices.ContainsFunc(ni.byPath[path].workersInSubtree(), restarts)
	})
}
