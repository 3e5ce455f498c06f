package api

import (
	"cmp"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/internal/server/revision"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file completes the plans and the risks for workers whose volumes have had other code than the tree's file says.

// addChangesOfKeptCode adds the restarts of workers that have kept newer code in a rollback. A comparison of the files misses those
// if next has the same code as the current file.
func (s *Server) addChangesOfKeptCode(changes []spec.Change, next *tree.Spec) []spec.Change {
	var specs []tree.Spec
	keepsCode := make(map[string]bool) // by the path in the file
	s.cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(next.Name); t != nil && t.HasKeptCode() {
			specs = t.KeptSpecs()
			for _, path := range t.KeptWorkers() {
				keepsCode[cmp.Or(t.Kin(path), path)] = true
			}
		}
	})
	for _, kept := range specs {
		found := slices.DeleteFunc(spec.Diff(&kept, next), func(c spec.Change) bool { return !keepsCode[c.Path] })
		revision.SplitEncryptedEnv(found, &kept, next)
		for _, c := range found {
			switch i := slices.IndexFunc(changes, func(other spec.Change) bool { return other.Path == c.Path }); {
			case i < 0:
				changes = append(changes, c)
			case changes[i].Effect == spec.NoRestart:
				changes[i] = c
			}
		}
	}
	return changes
}

// listRisksOfDowngrades returns one risk for each child with such volumes. A volume that does not exist has no data to protect.
func listRisksOfDowngrades(v fsm.View, downgrades []core.Downgrade) (risks risk.List) {
	affected := make(map[string][]string)
	for _, d := range downgrades {
		if volumeExists(v, d.Volume) {
			affected[d.Child] = append(affected[d.Child], cmp.Or(d.Path, "the volume "+d.Volume))
		}
	}
	for _, child := range sortedKeys(affected) {
		risks = append(risks, risk.ListOlderCode(child, slices.Compact(affected[child]))...)
	}
	return risks
}
