package core

import (
	"cmp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/tree"
)

// This file keeps a rollback from taking away what protects a site or its data: allow, basic_auth, backup and log.max_age.
// Only an apply does that, because only its user can be asked. A rollback also keeps Spec.HasLevel9Rules.

// KeepProtections returns the spec that a rollback to old applies, and describes each setting that it takes from the current
// spec. It returns an error if the rollback would still open a restricted URL, or if it has nothing left to change.
func (t *Tree) KeepProtections(old tree.Spec) (_ tree.Spec, kept []string, _ error) {
	return t.keepProtections(old)
}

func (ur *updater) keepProtections(old tree.Spec) (_ tree.Spec, kept []string, _ error) {
	if ur.oldRulesRollBackProtections() {
		return old, nil, nil
	}
	current := &ur.nodes.spec
	if current.HasLevel9Rules && !old.HasLevel9Rules && old.HasNamedPool() { // old cannot tell whether its file had parallel: 1
		old = old.WithWrittenParallel(limitsWaves(current))
	}
	old.HasLevel9Rules = current.HasLevel9Rules
	k := protectionKeeper{
		routes: current.Routes(), programs: programsByID(current),
		backups: current.BackupsByVolume(), oldBackups: old.BackupsByVolume(),
	}
	if protected := k.protectChildren(old.Children); len(k.kept) > 0 {
		old.Children = protected
	}
	if url, isOpened := k.findOpenedURL(&old); isOpened {
		return old, nil, refusalError("revert.opens", plainText(url.Key()))
	}
	if len(k.kept) > 0 && equalJSON(&old, current) && len(ur.updates.codeRecords) == 0 {
		return old, nil, refusalError("revert.protected", plainText(strings.Join(k.kept, ", ")))
	}
	return old, k.kept, nil
}

// protectionKeeper holds the state of one call of keepProtections. Only oldBackups describes the previous spec.
type protectionKeeper struct {
	routes              []site.Route
	programs            map[string][]*tree.Program
	backups, oldBackups map[string]*tree.Backup
	kept                []string
}

// programsByID ignores paths, so that a worker stays the same under another supervisor.
func programsByID(s *tree.Spec) map[string][]*tree.Program {
	programs := make(map[string][]*tree.Program)
	s.EachProgram(func(path string, p *tree.Program) { programs[lastID(path)] = append(programs[lastID(path)], p) })
	return programs
}

func lastID(path string) string { return path[strings.LastIndex(path, "/")+1:] }

// protectChildren returns a copy of the children of a previous spec, with the current protections.
func (k *protectionKeeper) protectChildren(old []tree.ChildSpec) []tree.ChildSpec {
	children := slices.Clone(old)
	for i := range children {
		c := &children[i]
		c.Children = k.protectChildren(c.Children)
		if c.Program != nil {
			k.keepRestrictions(c)
			k.keepBackup(c)
			k.keepLogAge(c)
		}
	}
	return children
}

func (k *protectionKeeper) keepRestrictions(c *tree.ChildSpec) {
	c.Sites = slices.Clone(c.Sites)
	for i := range c.Sites {
		s := &c.Sites[i]
		now := k.findSuccessor(c.ID, s)
		if site.AllowsMore(s.Allow, now.Allow) {
			s.Allow, k.kept = now.Allow, append(k.kept, "allow of "+c.ID)
		}
		if now.BasicAuth != "" && s.BasicAuth != now.BasicAuth {
			s.BasicAuth, k.kept = now.BasicAuth, append(k.kept, "basic_auth of "+c.ID)
		}
	}
}

// findSuccessor returns a current route that stands for the previous site of a worker: it has the site's URLs, or else its port.
// It returns the zero Route if there is none, or if the site's URLs now have different restrictions.
func (k *protectionKeeper) findSuccessor(id string, s *tree.Site) (found site.Route) {
	for _, text := range s.URLs {
		url, _ := site.ParseURL(text) // the spec was valid
		switch r, isServed := site.FindRoute(k.routes, url); {
		case !isServed:
		case found.Host == "":
			found = r
		case r.BasicAuth != found.BasicAuth || !slices.Equal(r.Allow, found.Allow):
			return site.Route{}
		}
	}
	for _, r := range k.routes {
		if found.Host == "" && lastID(r.Address) == id+":"+s.Port {
			found = r
		}
	}
	return found
}

func (k *protectionKeeper) keepBackup(c *tree.ChildSpec) {
	for _, v := range c.Program.Volumes {
		if now := k.backups[v.Name]; now != nil && !equalJSON(now, k.oldBackups[v.Name]) {
			c.Backup, k.kept = now, append(k.kept, "backup of "+c.ID)
			return
		}
	}
}

func (k *protectionKeeper) keepLogAge(c *tree.ChildSpec) {
	now := k.programs[c.ID]
	if len(now) != 1 || c.Program.Log == nil || c.Program.Log.MaxAge == 0 { // 0 means that logs never expire
		return
	}
	if age := cmp.Or(now[0].Log, &tree.Log{}).MaxAge; age == 0 || age > c.Program.Log.MaxAge {
		c.Program = new(*c.Program)
		c.Program.Log, k.kept = c.Program.Log.WithMaxAge(age), append(k.kept, "log.max_age of "+c.ID)
	}
}

// findOpenedURL returns a restricted URL whose pages next would show to more clients: through the URL itself, through a
// shorter path of the same worker, or at a published port. Another worker behind a shorter path has other pages.
func (k *protectionKeeper) findOpenedURL(next *tree.Spec) (site.URL, bool) {
	routes, programs := next.Routes(), programsByID(next)
	for _, now := range k.routes {
		if now.RedirectTo != "" || !now.IsRestricted() {
			continue
		}
		id, port, _ := strings.Cut(lastID(now.Address), ":")
		r, isServed := site.FindRoute(routes, now.URL)
		hasSamePages := isServed && (r.Path == now.Path || lastID(r.Child()) == id)
		if hasSamePages && (site.AllowsMore(r.Allow, now.Allow) || now.BasicAuth != "" && r.BasicAuth != now.BasicAuth) {
			return now.URL, true
		}
		for _, p := range listPublished(programs[id]) {
			isPublishedNow := slices.ContainsFunc(listPublished(k.programs[id]), func(q tree.Port) bool { return q.Publish == p.Publish })
			if !isPublishedNow && (p.Name == port || !isServed) {
				return now.URL, true
			}
		}
	}
	return site.URL{}, false
}

func listPublished(programs []*tree.Program) (ports []tree.Port) {
	for _, p := range programs {
		ports = append(ports, p.Ports...)
	}
	return slices.DeleteFunc(ports, func(p tree.Port) bool { return p.Publish == 0 })
}
