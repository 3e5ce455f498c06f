package spec

import (
	"fmt"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// checker runs the checks that involve more than one value, after the whole file has been read.
type checker struct {
	*reader
	tree          string
	networks      map[string]tree.Network
	paths         map[string]*draft // all children, by path
	total         int               // number of children checked so far, including instances
	expandedBytes int               // text of the programs checked so far, with $(NAME) expanded
	// volumeUsers has the volumes of the children checked so far, by their variable.
	volumeUsers map[string]volumeUser
	hasBackups  bool
	toEncrypt   valuesToEncrypt
	// unexpandable has the errors about $(NAME). They are added last, so that they hide no other error.
	unexpandable []Error
}

// checkTree runs all checks that involve more than one value. It also makes the paths in apart_from and
// uses absolute.
func checkTree(r *reader, root *node, t *treeDraft) {
	if p, given := root.get("children"); given && p.value.typ == listValue && len(p.value.items) == 0 {
		r.addError(p.value, "add {id: api, run: ./api}", "a tree needs at least one child")
	}
	c := checker{reader: r, tree: t.spec.Name, networks: t.spec.Networks, paths: make(map[string]*draft), volumeUsers: make(map[string]volumeUser)}
	if c.tree == "" {
		return
	}
	c.checkAfterPaths(root, t)
	c.registerPaths(c.tree, t.children)
	c.checkChildren(c.tree, t.spec.RestartPolicy, t.children)
	c.checkReloadConfigured(c.tree, t.spec.Update.HowOr(""), t.children)
	c.checkBackupsOfGroups(t)
	c.checkPorts(t.children)
	c.shareMirrors(t.children)
	c.checkStartFirst(c.tree, root.find("update", "order"), t.spec.Exclusive, t.children)
	c.checkRebalance(c.tree, t.spec.Exclusive, t.children)
	c.checkSignificant(c.tree, t.spec.AutoShutdown, t.children)
	if t.spec.Exclusive {
		c.checkAllExclusive(c.tree, c.tree, t.children)
	} else {
		c.checkExclusiveSupervisors(c.tree, t.children)
	}
	c.checkStartsAfter(c.tree, t.spec.Strategy, t.children)
	r.errs = append(r.errs, c.unexpandable...)
}

// checkExclusiveSupervisors calls checkAllExclusive for each topmost exclusive child below parent.
func (c *checker) checkExclusiveSupervisors(parent string, children []*draft) {
	for _, d := range children {
		path := parent + "/" + d.spec.ID
		if d.spec.Exclusive {
			c.checkAllExclusive(path, path, d.children)
		} else {
			c.checkExclusiveSupervisors(path, d.children)
		}
	}
}

// checkAllExclusive reports each child below an exclusive supervisor that has exclusive: false.
func (c *checker) checkAllExclusive(supervisor, parent string, children []*draft) {
	for _, d := range children {
		c.path = parent + "/" + d.spec.ID
		if at := d.nodeFor("exclusive"); at != d.node && !d.spec.Exclusive && at.text == "false" {
			c.addError(at, "set exclusive: true only on the children that need it",
				"exclusive: false has no effect: everything below %s is exclusive", supervisor)
		}
		c.checkAllExclusive(supervisor, parent+"/"+d.spec.ID, d.children)
	}
}

// registerPaths adds all children below parent to c.paths and reports duplicate ids.
func (c *checker) registerPaths(parent string, children []*draft) {
	for _, d := range children {
		if d.spec.ID == "" {
			continue
		}
		path := parent + "/" + d.spec.ID
		if first := c.paths[path]; first != nil {
			c.path = path
			c.addError(d.nodeFor("id"), "ids are unique among siblings", "duplicate id %q in %s"+alsoOnLine+"%d",
				d.spec.ID, parent, first.nodeFor("id").line)
			continue
		}
		c.paths[path] = d
		c.registerPaths(path, d.children)
	}
}

// checkChildren runs the checks for single children on every child below parent. policy is the restart
// policy of parent.
func (c *checker) checkChildren(parent string, policy tree.RestartPolicy, children []*draft) {
	for _, d := range children {
		c.path = parent + "/" + d.spec.ID
		budget, whose := policy, parent
		if d.pool != nil {
			budget, whose = d.pool.policy, c.path
		}
		switch {
		case d.spec.MaxRestarts == nil:
		case budget.Scope == tree.ScopeSupervisor:
			c.addError(d.nodeFor("max_restarts"), "leave it out, or set scope: child in the restart_policy of "+whose,
				"max_restarts of a single child has no effect: all children of %s share one restart limit (scope: supervisor)", whose)
		case !d.isJob(): // a job counts its retries for each run, not in a window
			c.checkRestartWindow(d.nodeFor("max_restarts"), budget, *d.spec.MaxRestarts)
		}
		c.checkOnExhausted(d)
		c.checkInstanceKeys(d)
		c.checkDuplicateExits(d)
		c.checkSecrets(d)
		c.countValuesToEncrypt(d)
		c.checkPathsInFiles(d)
		c.checkFolderVariables(d)
		c.checkVolumes(d)
		c.checkBackup(d)
		c.checkMirror(d)
		c.checkNetworks(d)
		c.checkIdle(d)
		c.resolveProgramKeys(d)
		c.resolveApartFrom(parent, d, children)
		c.resolveHosts(parent, d, children)
		if d.sup != nil {
			c.checkChildren(parent+"/"+d.spec.ID, d.sup.RestartPolicy, d.children)
		}
	}
}

// resolveApartFrom checks the paths in the apart_from of d and makes them absolute.
func (c *checker) resolveApartFrom(parent string, d *draft, siblings []*draft) {
	at := d.nodeFor("apart_from")
	var paths []string
	listed := make(map[string]bool)
	for i, name := range d.spec.Placement.ApartFrom {
		n := at
		if at.typ == listValue {
			n = at.items[i]
		}
		path, fault := c.resolvePath(parent, name)
		switch {
		case fault != "":
			c.addError(n, c.suggestSibling(d, siblings, name), "apart_from: %s", fault)
		case c.paths[path] == d:
			hint := "leave it out: only one instance of it runs at a time"
			if d.hasInstances() {
				hint = "write spread: strict"
			}
			c.addError(n, hint, "apart_from: %q is this child itself", textutil.Shorten(name, maxQuoted))
		}
		if !listed[path] {
			listed[path] = true
			paths = append(paths, path)
		}
	}
	d.spec.Placement.ApartFrom = paths
}

// resolvePath returns the absolute path of the child that a name in apart_from or uses refers to, or an
// error message.
//
// The name is first tried as an absolute path, so that an absolute path never changes its meaning. Next
// it is tried relative to parent, and then relative to the root of the tree.
func (c *checker) resolvePath(parent, name string) (path, fault string) {
	for _, path := range []string{name, parent + "/" + name, c.tree + "/" + name} {
		if path == c.tree || c.paths[path] != nil {
			return path, ""
		}
	}
	first, rest, more := strings.Cut(name, "/")
	for part := range strings.SplitSeq(name, "/") {
		if !tree.ValidID(part) {
			return "", fmt.Sprintf("%q is not the path of a child", textutil.Shorten(name, maxQuoted))
		}
	}
	switch {
	case !more:
		return "", fmt.Sprintf("there is no child %q in %s", textutil.Shorten(name, maxQuoted), parent)
	case first == c.tree:
		return "", fmt.Sprintf("there is no child %q in tree %s", textutil.Shorten(rest, maxQuoted), first)
	case c.paths[parent+"/"+first] != nil || c.paths[c.tree+"/"+first] != nil:
		return "", fmt.Sprintf("there is no child %q below %q", textutil.Shorten(rest, maxQuoted), first)
	}
	return name, "" // in another tree, which may not exist yet
}

// suggestSibling suggests the sibling that was probably meant.
func (c *checker) suggestSibling(d *draft, siblings []*draft, name string) string {
	if !c.wantsCostlyHints() {
		return ""
	}
	var near []string
	for _, other := range siblings {
		if other != d {
			near = append(near, other.spec.ID)
		}
	}
	return didYouMean(name, near)
}
