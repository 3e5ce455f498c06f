package fsm

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// This file keeps the hosts of named instances apart from the hosts in tree files (P46), and counts the names that need a
// certificate each. Only those names are ever listed, and there are at most site.MaxHosts of them.

// HostsOfNames returns the sorted hosts of the names that need a certificate each, by their wildcard. It has an entry for each
// wildcard of site.Settings.CertifiedPerName, even if the pool is empty.
func (v View) HostsOfNames() map[string][]string {
	return v.s.listHostsOfNames(&v.s.sites.Settings, v.Routes(), nil)
}

// listHostsOfNames is HostsOfNames for other settings and routes, and after a change of names, which may be nil.
func (s *state) listHostsOfNames(settings *site.Settings, routes []site.Route, change *Names) map[string][]string {
	perName := settings.CertifiedPerName(routes)
	if len(perName) == 0 {
		return nil
	}
	all, inFiles := make(map[string][]string), hostsOfRoutes(routes)
	for _, r := range routes {
		if !r.Secure || !perName[r.Host] {
			continue
		}
		names, _ := namesInLiveTree(s.trees[r.Tree()], r.Child())
		if change != nil && change.Path == r.Child() {
			names = append(subtractSorted(names, slices.Sorted(slices.Values(change.Remove))), change.Add...)
		}
		hosts := all[r.Host]
		for _, name := range names {
			if host := site.HostOfName(r.Host, name); !inFiles[host] { // a restore can give a name the host of a file
				hosts = append(hosts, host)
			}
		}
		slices.Sort(hosts)
		all[r.Host] = slices.Compact(hosts)
	}
	return all
}

func hostsOfRoutes(routes []site.Route) map[string]bool {
	hosts := make(map[string]bool, len(routes))
	for i := range routes {
		hosts[routes[i].Host] = true
	}
	return hosts
}

// CountHosts returns how many hosts of some routes count against site.MaxHosts after a change of names, which may be nil.
func (v View) CountHosts(routes []site.Route, change *Names) int {
	return countHosts(routes, v.s.listHostsOfNames(&v.s.sites.Settings, routes, change))
}

func countHosts(routes []site.Route, hostsOfNames map[string][]string) int {
	count := len(hostsOfRoutes(routes))
	for _, hosts := range hostsOfNames { // order-free: a sum
		count += len(hosts)
	}
	return count
}

// checkRoomForHosts refuses settings, routes or names with which the names would take the cluster above site.MaxHosts.
func (s *state) checkRoomForHosts(settings *site.Settings, routes []site.Route, change *Names) error {
	byWildcard := s.listHostsOfNames(settings, routes, change)
	count := countHosts(routes, byWildcard)
	if len(byWildcard) == 0 || count <= site.MaxHosts {
		return nil
	}
	largest := slices.MaxFunc(slices.Sorted(maps.Keys(byWildcard)), func(a, b string) int { return len(byWildcard[a]) - len(byWildcard[b]) })
	owner := routes[slices.IndexFunc(routes, func(r site.Route) bool { return r.Host == largest && r.Secure })]
	return refusalError("names.hosts", numberText(count), numberText(site.MaxHosts), plainText(owner.Address), plainText(largest))
}

// checkHostsOfNewNames refuses a new name whose host is in a tree file or exceeds the limit, now or after an automatic rollback.
func (s *state) checkHostsOfNewNames(t *core.Tree, in *Names) error {
	own := slices.DeleteFunc(slices.Concat(t.Routes(), t.FormerRoutes()), func(r site.Route) bool { return r.Child() != in.Path })
	if len(own) == 0 {
		return nil
	}
	added := slices.DeleteFunc(slices.Clone(in.Add), func(name string) bool { return s.hasName(in.Path, name) })
	if len(added) == 0 {
		return nil
	}
	all, _ := s.routesAndAddressesWith(nil)
	inFiles := hostsOfRoutes(all)
	for _, r := range own {
		for _, name := range added {
			if host := site.HostOfName(r.Host, name); r.Named && inFiles[host] && tree.ValidInstanceName(name) {
				return refusalError("names.host", plainText(name), text(in.Path), plainText(host))
			}
		}
	}
	others := slices.DeleteFunc(all, func(r site.Route) bool { return r.Tree() == t.Name() })
	for _, routes := range [][]site.Route{t.Routes(), t.FormerRoutes()} {
		routes = slices.Concat(others, routes)
		perName := s.sites.Settings.CertifiedPerName(routes)
		if !slices.ContainsFunc(routes, func(r site.Route) bool { return r.Child() == in.Path && r.Secure && perName[r.Host] }) {
			continue
		}
		if err := s.checkRoomForHosts(&s.sites.Settings, routes, in); err != nil {
			return err
		}
	}
	return nil
}

// hasName reports whether the named pool at a path has a name.
func (s *state) hasName(pool, name string) bool {
	t := s.trees[tree.TreeName(pool)]
	if t == nil {
		return false
	}
	instance, found := t.Find(pool + "/" + name)
	return found && instance.Named()
}

// checkNamesKeepHosts refuses the routes of a tree if a host in a file would also be the host of a name. routes has the routes of
// all trees.
func (s *state) checkNamesKeepHosts(treeName string, routes []site.Route) error {
	for _, pool := range routes {
		if !pool.Named {
			continue
		}
		for _, r := range routes {
			name := site.NameInHost(r.Host)
			isBelow := site.WildcardOf(r.Host) == pool.Host && !site.IsWildcard(r.Host)
			switch {
			case !isBelow || !s.hasName(pool.Child(), name):
			case r.Tree() == treeName:
				return refusalError("site.name", plainText(r.Address), plainText(r.Host), text(pool.Child()+"/"+name))
			case pool.Tree() == treeName:
				return refusalError("names.host", plainText(name), text(pool.Child()), plainText(r.Host))
			}
		}
	}
	return nil
}
