package inspect

import (
	"cmp"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// This file narrows the output of status and tree to one path.

// findPathArgument returns the full path for the argument of a command, or "" if there is no argument.
func findPathArgument(c *cli.Context, cl *client.Client) (string, error) {
	if !c.Args().Present() {
		return "", nil
	}
	y, err := childpath.ReadByName(c, cl, func(path string) (apitype.Why, error) { return cl.Why(c.Context, path) })
	return y.Child.Path, err
}

// narrowTrees returns the tree of a path, with only the children at and below the path, and the supervisors above it.
func narrowTrees(trees []apitype.TreeStatus, path string) []apitype.TreeStatus {
	if path == "" {
		return trees
	}
	trees = slices.DeleteFunc(trees, func(t apitype.TreeStatus) bool { return t.Name != tree.TreeName(path) })
	for i := range trees {
		trees[i].Children = slices.DeleteFunc(trees[i].Children, func(ch apitype.ChildStatus) bool { return !childpath.AreInLine(ch.Path, path) })
	}
	return trees
}

// narrowProblems returns the problems of a path, and those of nodes and of the cluster. While a worker of the path waits,
// any problem that keeps children down may be the cause, and stays too. trees is the result of narrowTrees.
//
// A list that is full stays as it is, because the problems of the path may be among those that it lacks.
func narrowProblems(o view.Overview, trees []apitype.TreeStatus, path string) view.Overview {
	if path == "" || o.Problems == nil || o.Act+o.Watch+o.Notes > len(o.Problems) {
		return o
	}
	isWaiting := slices.ContainsFunc(trees, func(t apitype.TreeStatus) bool {
		return slices.ContainsFunc(t.Children, func(ch apitype.ChildStatus) bool {
			return ch.Status == tree.PhasePending || ch.Status == tree.PhaseStarting
		})
	})
	all := len(o.Problems)
	o.Problems = slices.DeleteFunc(o.Problems, func(p view.Problem) bool {
		isRelevant := p.Path == "" || childpath.AreInLine(p.Path, path) || isWaiting && p.Down > 0
		return !isRelevant
	})
	counts := make(map[view.Severity]int)
	for _, p := range o.Problems {
		counts[p.Severity]++
	}
	o.Act, o.Watch, o.Notes = counts[view.Act], counts[view.Watch], counts[view.Note]
	var todo []string
	if o.Act > 0 {
		todo = append(todo, textutil.Count(o.Act, "critical problem", "critical problems"))
	}
	if o.Watch > 0 {
		todo = append(todo, textutil.Count(o.Watch, "warning", "warnings"))
	}
	o.Sentence = cmp.Or(strings.Join(todo, ", "), "Nothing to act on") + " for " + path + "."
	if others := all - len(o.Problems); others > 0 {
		o.Sentence += " `selfware-node status` lists " + textutil.Count(others, "other problem", "other problems") + "."
	}
	return o
}
