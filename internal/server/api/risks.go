package api

import (
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/tree"
)

// This file finds the risks of a command in the state. Requests, plans and dry runs all get them from here.

// splitBatch returns the parts of a batch, or else the command itself.
func splitBatch(cmd fsm.Command) []fsm.Command {
	if cmd.Type == fsm.TypeBatch {
		return cmd.Batch
	}
	return []fsm.Command{cmd}
}

func isRevert(cmd fsm.Command) bool {
	return cmd.Type == fsm.TypeVerb && cmd.Verb.Verb == fsm.VerbRollout+string(tree.RolloutRevert)
}

func isMoveToNode(cmd fsm.Command) bool {
	return cmd.Type == fsm.TypeVerb && cmd.Verb.Verb == "move" && cmd.Verb.To != ""
}

// listTreesAtRisk returns the trees for which a command may have risks. It is empty for commands that never have any.
func listTreesAtRisk(cmd fsm.Command) (trees []string) {
	for _, part := range splitBatch(cmd) {
		switch {
		case part.Type == fsm.TypeApplyTree:
			trees = append(trees, part.Tree.Name)
		case part.Type == fsm.TypeDeleteTree:
			trees = append(trees, part.Name)
		case part.Type == fsm.TypeNames:
			trees = append(trees, tree.TreeName(part.Names.Path))
		case part.Type == fsm.TypeScale:
			trees = append(trees, tree.TreeName(part.Scale.Path))
		case isRevert(part), isMoveToNode(part):
			trees = append(trees, tree.TreeName(part.Verb.Path))
		}
	}
	return trees
}

// listRisks returns what a command takes away or opens.
func listRisks(v fsm.View, cmd fsm.Command) (risks risk.List) {
	for _, part := range splitBatch(cmd) {
		switch {
		case part.Type == fsm.TypeApplyTree:
			risks = append(risks, listRisksOfApply(v, risk.Comparison{Next: *part.Tree, IsCompose: part.Compose})...)
		case part.Type == fsm.TypeDeleteTree:
			risks = append(risks, listRisksOfDelete(v, part.Name)...)
		case part.Type == fsm.TypeNames:
			risks = append(risks, listRisksOfNewNames(v, part.Names.Path, part.Names.Add)...)
			if part.Names.Purge {
				risks = append(risks, listRisksOfPurge(v, part.Names.Path, part.Names.Remove)...)
			}
		case part.Type == fsm.TypeScale:
			risks = append(risks, listRisksOfScale(v, apitype.Scale{Path: part.Scale.Path, Size: part.Scale.Size})...)
		case isRevert(part):
			risks = append(risks, listRisksOfRevert(v, part.Verb)...)
		case isMoveToNode(part):
			risks = append(risks, listRisksOfMove(v, part.Verb)...)
		}
	}
	return risks
}

// listRisksOfApply returns the risks of giving a tree the revision c.Next.
func listRisksOfApply(v fsm.View, c risk.Comparison) risk.List {
	risks := compareWithRunning(v, c)
	if t := v.Tree(c.Next.Name); t != nil && !t.IsDeleted() {
		risks = append(risks, listRisksOfDowngrades(v, t.Downgrades(&c.Next))...)
	}
	return risks
}

// compareWithRunning returns the risks that follow from the files. It fills in what the state has for c.
func compareWithRunning(v fsm.View, c risk.Comparison) risk.List {
	c.Volumes = volumesOfTrees(v, c.Next.Name)
	if t := v.Tree(c.Next.Name); t != nil && !t.IsDeleted() {
		c.Running, c.IsCompose = t.Spec(), c.IsCompose || t.IsCompose()
	}
	return risk.Compare(c, risk.TreeFileAdvisor{}).InTree(c.Next.Name)
}

// listRisksOfRevert returns no risks for a rollback that the state machine will refuse.
func listRisksOfRevert(v fsm.View, revert *fsm.Verb) risk.List {
	old := findRevertTarget(v, tree.TreeName(revert.Path), revert.Version)
	if old == nil || old.Name == "" {
		return nil
	}
	t := v.Tree(old.Name)
	next, _, err := t.KeepProtections(*old)
	switch {
	case err != nil:
		return nil
	case revert.Version == 0 && t.RollbackSpec() != nil: // workers return to the code that they had before the update
		return append(compareWithRunning(v, risk.Comparison{Next: next}), listRisksOfDowngrades(v, t.DowngradesOfRevert())...)
	}
	return listRisksOfApply(v, risk.Comparison{Next: next})
}

func listRisksOfDelete(v fsm.View, name string) risk.List {
	counts := make(map[string]int)
	if t := v.Tree(name); t != nil && !t.IsDeleted() {
		for pool, names := range t.AllNames() {
			counts[pool] = len(names)
		}
	}
	return risk.ListDeletedNames(name, counts)
}

// listRisksOfNewNames returns the data that the names which a pool lacks would take over.
func listRisksOfNewNames(v fsm.View, pool string, names []string) risk.List {
	t := v.Tree(tree.TreeName(pool))
	if t == nil {
		return nil
	}
	isTakenOver := make(map[string]bool)
	new(t.Spec()).EachProgram(func(path string, p *tree.Program) {
		if path != pool {
			return
		}
		for _, name := range names {
			instance, found := t.Find(pool + "/" + name)
			for _, volume := range p.Volumes {
				if !volume.Shared && !(found && instance.Named()) {
					isTakenOver[volume.FullName(t.Name(), name)] = true
				}
			}
		}
	})
	if len(isTakenOver) == 0 {
		return nil
	}
	var backups []string
	for _, c := range v.BackupCopies() {
		if isTakenOver[c.Volume] {
			backups = append(backups, c.Name())
		}
	}
	volumes := slices.DeleteFunc(sortedKeys(isTakenOver), func(name string) bool { return !volumeExists(v, name) })
	return risk.ListTakenOverData(pool, volumes, backups)
}

// listRisksOfScale returns the risk that a single instance with data gets empty siblings behind the same address.
func listRisksOfScale(v fsm.View, scale apitype.Scale) (risks risk.List) {
	t := v.Tree(tree.TreeName(scale.Path))
	if t == nil || !isScalable(v, t, scale.Path) {
		return nil
	}
	current, isSplit := t.Spec(), false
	current.EachProgram(func(path string, p *tree.Program) {
		isSplit = isSplit || path == scale.Path && slices.ContainsFunc(p.Volumes, func(volume tree.Volume) bool {
			return volumeExists(v, volume.FullName(t.Name(), "1")) && !volumeExists(v, volume.FullName(t.Name(), "2"))
		})
	})
	countWith := func(scale *apitype.Scale, path string) int {
		return findWantedVolumes(v, &current, scale).behindOneAddress[path]
	}
	if isSplit && countWith(nil, scale.Path) <= 1 && countWith(&scale, scale.Path) > 1 {
		risks.AddHarmful(risk.VolumeSplit, "each new instance of "+scale.Path+" starts with an empty volume of its own, and their shared address "+
			"spreads connections over them, so clients may see different data", "keep one instance, unless the program replicates its data itself")
	}
	return risks.InTree(t.Name())
}

func listRisksOfMove(v fsm.View, move *fsm.Verb) (risks risk.List) {
	if change, remedy := decide.DescribeFilesLeftByMove(v, move.Path, move.To); change != "" {
		risks.AddHarmful(risk.PinLost, change, remedy)
	}
	return risks.InTree(tree.TreeName(move.Path))
}
