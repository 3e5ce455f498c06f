package api

import (
	"context"
	"maps"
	"net/netip"
	"slices"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/sitestatus"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/problems/grantterms"
	"github.com/selfware/selfware/internal/treeinfo/fields"
	"github.com/selfware/selfware/tree"
)

// This file checks the URLs of a tree file in the ways that the state machine cannot, such as against the rights of the caller.

// maxScopedHosts and maxScopedRoutes are the share of a tree whose file is applied with rights for only that tree.
const (
	maxScopedHosts  = site.MaxHosts / 10
	maxScopedRoutes = site.MaxRoutes / 10
)

// checkURLRights refuses a file that adds a URL which the caller, who has rights for one tree, may not use. The tree may keep
// the URLs that it has, because an administrator has allowed them. It also refuses to change the certificate of a shared host.
func (s *Server) checkURLRights(rights access.Rights, file *tree.Spec) (err error) {
	wanted := file.Routes()
	s.cluster.Machine().View(func(v fsm.View) {
		var grant access.Grant
		if i := slices.IndexFunc(v.Access().Grants, func(g access.Grant) bool { return g.Name == rights.Name }); i >= 0 {
			grant = v.Access().Grants[i]
		}
		all := routesWithRollbacks(v)
		err = refuseNewRoutes(rights, grant, wanted, all)
		if t := v.Tree(file.Name); t != nil && err == nil {
			err = refuseSharedHosts(rights.Tree, hostsWithChangedSecret(t.Routes(), wanted), all)
		}
	})
	return err
}

// routesWithRollbacks returns the routes of all trees, and the routes that automatic rollbacks could bring back.
func routesWithRollbacks(v fsm.View) (all []site.Route) {
	for _, name := range v.TreeNames() {
		all = append(append(all, v.Tree(name).Routes()...), v.Tree(name).FormerRoutes()...)
	}
	return all
}

// refuseNewRoutes is checkURLRights for the routes that a file wants, and all routes that the cluster has.
func refuseNewRoutes(rights access.Rights, grant access.Grant, wanted, all []site.Route) error {
	hosts, existing := make(map[string]bool), make(map[string]bool)
	for i := range wanted {
		hosts[wanted[i].Host] = true
	}
	for i := range all {
		existing[all[i].Key()] = existing[all[i].Key()] || all[i].Tree() == rights.Tree
	}
	for i := range wanted {
		r := &wanted[i]
		switch {
		case existing[r.Key()]:
			continue
		case len(hosts) > maxScopedHosts || len(wanted) > maxScopedRoutes:
			return forbidden("%s would have more than %d host names or %d URLs. Your rights are for one tree: use fewer, or ask somebody who may apply all trees",
				rights.Tree, maxScopedHosts, maxScopedRoutes)
		case rights.Role >= access.Admin && !site.IsGranted(grant.Hosts, r.Host): // an operator can only roll back to a file that an admin has applied
			terms := grantterms.Of(grant).WithHosts(listHostsToGrant(grant, wanted, existing)...)
			return forbidden("%s may not add a URL with the host %s. Your rights are for one tree: %s", rights.Name, r.Host, adviseGrant(rights.Name, terms))
		}
		if site.FindForeignRoute(all, r) != nil {
			return forbidden("%s belongs to another tree. Only somebody who may apply all trees can give %s a URL there", r.Host, rights.Tree)
		}
	}
	return nil
}

// listHostsToGrant returns the hosts of the new routes that a grant does not have. existing has the keys of the tree's routes.
func listHostsToGrant(grant access.Grant, wanted []site.Route, existing map[string]bool) (hosts []string) {
	for _, r := range wanted {
		if !existing[r.Key()] && !site.IsGranted(grant.Hosts, r.Host) && !slices.Contains(hosts, r.Host) {
			hosts = append(hosts, r.Host)
		}
	}
	return hosts
}

// prepareSitesForSecrets refuses new values that do not fit the hosts whose certificates they replace. It also measures the
// sites of the trees that the values may update, for cmd.
func (s *Server) prepareSitesForSecrets(ctx context.Context, cmd *fsm.Command, values map[string][]byte) error {
	if err := s.checkNewPasswordFiles(values); err != nil {
		return err
	}
	if err := s.checkNewCertificates(ctx, values); err != nil {
		return err
	}
	updated := make(map[string]tree.Spec)
	s.cluster.Machine().View(func(v fsm.View) {
		for name := range values {
			if t := v.Tree(tree.TreeName(name)); t != nil && len(t.Routes()) > 0 && len(t.SecretUsers(name)) > 0 {
				updated[t.Name()] = t.Spec()
			}
		}
	})
	cmd.Baselines = s.judge.MeasureBaselines(ctx, updated)
	return nil
}

// prepareSitesForSpecs checks the certificates of the files in cmd, and measures the sites of the trees that they change.
func (s *Server) prepareSitesForSpecs(ctx context.Context, cmd *fsm.Command) error {
	updated := make(map[string]tree.Spec)
	for _, file := range s.specsOf(*cmd) {
		if file == nil {
			continue
		}
		if err := s.checkPasswordFilesOf(file); err != nil {
			return err
		}
		if err := s.checkCertificatesOf(file); err != nil {
			return err
		}
		s.cluster.Machine().View(func(v fsm.View) {
			if t := v.Tree(file.Name); t != nil && len(t.Routes()) > 0 && fsm.Tag(t.Spec()) != fsm.Tag(*file) {
				updated[file.Name] = *file
			}
		})
	}
	if cmd.Baselines == nil && cmd.Type != fsm.TypeVerb { // a rollback must not wait for a site that hangs
		cmd.Baselines = s.judge.MeasureBaselines(ctx, updated)
	}
	return nil
}

// baselinesToSkipCheck returns fsm.Command.Baselines for an apply that skips the check of the answers. It returns nil unless
// skip is true.
func baselinesToSkipCheck(skip bool, trees ...tree.Spec) (all []site.Baseline) {
	for i := range trees {
		if skip && len(trees[i].Routes()) > 0 {
			all = append(all, site.Baseline{Tree: trees[i].Name, Skip: true})
		}
	}
	return all
}

// urlNotes says what applying a file means for its new hosts. all has the routes of the cluster.
func (s *Server) urlNotes(v fsm.View, next *tree.Spec, all []site.Route, rights access.Rights) []string {
	wanted := next.Routes()
	if len(wanted) == 0 {
		return nil
	}
	stored, notes := v.Sites(), make(map[string]bool)
	self, _ := netip.ParseAddrPort(s.cfg.Self.Address)
	for i := range wanted {
		r := &wanted[i]
		if slices.ContainsFunc(all, func(has site.Route) bool { return has.Host == r.Host && has.Tree() == next.Name }) {
			continue
		}
		switch other := site.FindForeignRoute(all, r); {
		case other == nil || len(notes) >= maxPortNotes:
		case rights.Tree != "":
			notes["it shares "+r.Host+" with another tree"] = true
		default:
			notes["it shares "+other.Host+" with the tree "+other.Tree()] = true
		}
		switch authority := stored.Settings.IssuerFor(r.Host, self.Addr().IsLoopback()); {
		case !r.Secure || r.Secret != "":
		case authority == site.LetsEncrypt && stored.Account.Public == "":
			notes["its certificates come from Let's Encrypt, whose terms you accept by using them: https://letsencrypt.org/repository/"] = true
		case authority == site.PrivateCA && !site.IsPrivate(r.Host) && stored.Settings.ACME == "":
			notes["the nodes listen only on loopback, so its certificates come from the private CA"] = true
		}
	}
	return append(slices.Sorted(maps.Keys(notes)), listCertificateLimitNotes(&stored.Settings, all, wanted)...)
}

// listCertificateLimitNotes names the limit of a public CA for each pool whose names begin to need a certificate each. current
// has the routes of the cluster, and wanted the routes of a file.
func listCertificateLimitNotes(settings *site.Settings, current, wanted []site.Route) (notes []string) {
	if !slices.ContainsFunc(wanted, func(r site.Route) bool { return r.Named }) {
		return nil
	}
	others := slices.DeleteFunc(slices.Clone(current), func(r site.Route) bool { return r.Tree() == wanted[0].Tree() })
	before, after := settings.CertifiedPerName(current), settings.CertifiedPerName(append(others, wanted...))
	for _, r := range wanted {
		if r.Secure && after[r.Host] && !before[r.Host] && !site.IsPrivate(r.Host) {
			delete(after, r.Host)
			notes = append(notes, "each name of "+r.Child()+" gets a certificate of its own, which a public CA publishes and limits: "+
				"Let's Encrypt allows 50 a week, or about 7 sign-ups a day. For more, "+sitestatus.AdviseWildcard(r.Child(), r.Host))
		}
	}
	return notes
}

// checkShareOfHosts refuses a caller with rights for one tree a change with which the names that need a certificate each take
// the tree above maxScopedHosts.
func (s *Server) checkShareOfHosts(name string, change fields.Change) (err error) {
	s.cluster.Machine().View(func(v fsm.View) {
		t := v.Tree(name)
		if t == nil {
			return
		}
		routes, added := t.Routes(), new(fsm.Names)
		if change.File != nil {
			routes = change.File.Routes()
		} else if change.Add != nil {
			added.Path, added.Add = change.Add.Path, change.Add.Names
		}
		settings := v.Sites().Settings
		if len(settings.CertifiedPerName(routes)) > 0 && v.CountHosts(routes, added) > max(maxScopedHosts, v.CountHosts(t.Routes(), nil)) {
			err = forbidden("%s would have more than %d host names, because each name needs a certificate of its own. Your rights are for one tree: "+
				"give the port a wildcard certificate with the key certificate, or ask somebody who may use all trees", name, maxScopedHosts)
		}
	})
	return err
}

// hasCertificatePerName reports whether the names of a pool in a tree need a certificate each.
func hasCertificatePerName(v fsm.View, treeName string) bool {
	t, settings := v.Tree(treeName), v.Sites().Settings
	return t != nil && len(settings.CertifiedPerName(t.Routes())) > 0
}
