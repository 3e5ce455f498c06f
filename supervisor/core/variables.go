package core

// This file keeps the names of the variables that had values when a revision of a Compose project was applied. No rule
// of the tree depends on them: a later deploy reads them, to notice that its caller lacks one.

// Variables returns Edit.Variables of the current revision. Do not change them.
func (t *Tree) Variables() []string { return t.compose.Variables }

// SetVariables does for a new tree what Edit.Variables does later. Call it before the first Step.
func (t *Tree) SetVariables(names []string) { t.compose.Variables = names }

// variablesOfRevision returns the names of a previous revision, or the current names if that revision is not kept.
func (cp *composeProject) variablesOfRevision(number int) []string {
	if v := cp.revisions.findVersion(number); v != nil {
		return v.Variables
	}
	return cp.Variables
}
