package web

import (
	"path"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/supervisor/core"
)

// describeNameCount says how many names a named pool has, and how many it may have.
func describeNameCount(pool core.Inspected) string {
	noun := " names"
	if pool.Len() == 1 {
		noun = " name"
	}
	return textutil.Number(pool.Len()) + noun + ", max " + textutil.Number(pool.Spec().Pool.Max)
}

// addNamedPool adds the count of names to the headline of a named pool, and offers to change the names. The headline of an
// instance gets a button that removes it.
func (p *page) addNamedPool(h *head, t *core.Tree, childPath string) {
	c, exists := t.Find(childPath)
	switch {
	case !exists:
	case c.Named() && p.whyNoActions == "":
		url := withQuery(actionPath+action.RemoveInstances, "target", c.Pool(), "instances", path.Base(childPath))
		h.Actions = append(h.Actions, link{Text: "Remove", URL: url})
	case c.Spec().IsNamedPool():
		h.Lines = append(h.Lines, "It has "+describeNameCount(c)+".")
		if c.Len() < c.Spec().Pool.Max {
			p.offerAction(h, "Add names", action.AddInstances, childPath)
		} else {
			h.Lines = append(h.Lines, "To add a name, raise max in the tree file, or remove names.")
		}
		if c.Len() > 0 {
			p.offerAction(h, "Remove names", action.RemoveInstances, childPath)
		}
	}
}
