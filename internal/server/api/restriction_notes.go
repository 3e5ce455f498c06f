package api

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/model/applynote"
	"github.com/selfware/selfware/tree"
)

// restrictionNotes warns if a file opens a URL that has allow or basic_auth now, or begins to ask for a password without HTTPS.
func restrictionNotes(v fsm.View, next *tree.Spec) []applynote.Note {
	var current []site.Route
	if t := v.Tree(next.Name); t != nil {
		current = t.Routes()
	}
	return compareRestrictions(current, next.Routes())
}

// warningsOfRollback returns the warnings for a rollback that has not been submitted yet.
func (s *Server) warningsOfRollback(verb *fsm.Verb) (note string) {
	if target := s.revertTarget(tree.TreeName(verb.Path), verb.Version); target != nil {
		s.cfg.Cluster.Machine().View(func(v fsm.View) {
			warnings := applynote.Texts(slices.Concat(restrictionNotes(v, target), endedBackupNotes(v, target)))
			note = strings.Join(append(warnings, keptRunNotes(v, target)...), "; ")
		})
	}
	return note
}

func compareRestrictions(current, next []site.Route) (notes []applynote.Note) {
	for _, was := range current {
		if was.RedirectTo != "" || was.BasicAuth == "" && len(was.Allow) == 0 {
			continue
		}
		switch now := findRouteFor(next, was.URL); {
		case now == nil || now.RedirectTo != "":
		case was.BasicAuth != "" && now.BasicAuth == "":
			notes = append(notes, applynote.Note{Code: applynote.URLOpened, Text: was.Key() + " no longer asks for a password"})
		case len(was.Allow) > 0 && len(now.Allow) == 0:
			notes = append(notes, applynote.Note{Code: applynote.URLOpened, Text: was.Key() + " is no longer restricted to the addresses in allow"})
		}
	}
	for _, now := range next {
		hadPassword := func(was site.Route) bool { return was.URL == now.URL && was.BasicAuth != "" }
		if now.BasicAuth != "" && !now.Secure && now.RedirectTo == "" && !slices.ContainsFunc(current, hadPassword) {
			text := "the passwords for " + now.Key() + " travel unencrypted, because its url has http://"
			notes = append(notes, applynote.Note{Code: applynote.PlainPassword, Text: text})
		}
	}
	return notes[:min(len(notes), maxPortNotes)]
}

// findRouteFor returns the route of the same host that gets the requests for a URL, or nil.
func findRouteFor(routes []site.Route, u site.URL) (found *site.Route) {
	for i := range routes {
		if r := &routes[i]; r.Host == u.Host && r.HasPath(u.Path) && (found == nil || len(r.Path) > len(found.Path)) {
			found = r
		}
	}
	return found
}
