package decide

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file is about children that have move_after: never and no volumes. Their data is in files of their machine, which
// neither a move nor a new machine with the same name brings along.

// listStayingChildren returns the children of that kind that a move of path would affect.
func listStayingChildren(v fsm.View, path string) (staying []core.Inspected) {
	t := v.Tree(tree.TreeName(path))
	if t == nil {
		return nil
	}
	top, found := t.Find(path)
	if !found {
		return nil
	}
	for c := range top.All() {
		if !c.Worker() || !c.Spec().Stays || c.PerNode() || len(c.Spec().Program.Volumes) > 0 {
			continue
		}
		if isJob := c.Spec().Job != nil; isJob && c.Path() == path || !isJob && c.Wanted() {
			staying = append(staying, c)
		}
	}
	return staying
}

// CheckMove refuses a move after which a child would run where it did before, or on a node that may not have its data. to is
// empty if the operator has named no node. An unknown path or node is left to the move itself.
func CheckMove(v fsm.View, path, to string) error {
	for _, c := range listStayingChildren(v, path) {
		p := pinCheck{v: v, path: c.Path(), next: c.Spec()}
		why := c.Path() + " has move_after: never"
		if c.Spec().IsPinned() {
			why += " and is pinned to " + textutil.BlankUnprintable(strings.Join(c.Spec().Placement.Nodes, " or "))
		}
		switch {
		case to == "":
			move := cmdline.FormatWithFlags("move", []string{c.Path()}, "--to=NODE")
			return fmt.Errorf("%w: %s, so it moves only to a node that you name; copy its data there, then run `%s`", tree.ErrRefused, why, move)
		case c.Spec().Job != nil && p.isMember(to) && !p.isNamed(to):
			return fmt.Errorf("%w: %s, and a job runs only on its nodes; first apply the tree with %s in nodes", tree.ErrRefused, why, to)
		}
	}
	return checkMoveToUntrustedNode(v, path, to)
}

// DescribeFilesLeftByMove says which files a move of path to a node leaves behind, and what to do about it. Both are empty if the
// move affects no child with move_after: never.
func DescribeFilesLeftByMove(v fsm.View, path, to string) (change, remedy string) {
	target, err := v.Node(to)
	if err != nil {
		return "", ""
	}
	var children, nodes []string
	advice := ""
	for _, c := range listStayingChildren(v, path) {
		if c.Node() == "" || c.Node() == target.ID {
			continue
		}
		from := "the old machine"
		if n := v.Roster().Node(c.Node()); n != nil && !n.Succeeded {
			from = n.Name
		}
		children, nodes = append(children, c.Pool()), append(nodes, from)
		if p := (pinCheck{v: v, next: c.Spec()}); c.Spec().IsPinned() && !p.isNamed(target.ID) {
			advice = ", and afterwards write " + target.Name + " into nodes in the tree file"
		}
	}
	if len(children) == 0 {
		return "", ""
	}
	slices.Sort(nodes)
	from := textutil.AndList(slices.Compact(nodes))
	return fmt.Sprintf("%s has move_after: never, so it may have data outside volumes, and its files on %s do not move to %s",
		textutil.AndList(slices.Compact(children)), from, target.Name), "copy them there before you confirm the move" + advice
}

// describeReplacedMachine says why a child waits if another machine has taken the name of the node on which it must stay, and
// otherwise returns "". The cluster forgets such a node, but an id consists of the node's name and 8 hex digits.
func describeReplacedMachine(v fsm.View, r tree.Request) string {
	if _, err := v.Node(r.Last); err == nil || !r.Stays || r.Volume != "" || r.Home != "" || v.AwaitsNodeNamed(r.Last) {
		return ""
	}
	for _, n := range v.Roster().All() {
		digits, hasName := strings.CutPrefix(r.Last, strings.ReplaceAll(n.Name, ".", "-")+"-")
		if hasName && len(digits) == 8 {
			return n.Name + " was replaced by a new machine, and the child's data is on the old one"
		}
	}
	return ""
}
