package api

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/wire/applynote"
	"github.com/selfware/selfware/tree"
)

// plainPasswordNotes says which URLs of a file begin to ask for a password without HTTPS.
func plainPasswordNotes(v fsm.View, next *tree.Spec) []applynote.Note {
	var current []site.Route
	if t := v.Tree(next.Name); t != nil {
		current = t.Routes()
	}
	return listPlainPasswords(current, next.Routes())
}

func listPlainPasswords(current, next []site.Route) (notes []applynote.Note) {
	for _, now := range next {
		hadPassword := func(was site.Route) bool { return was.URL == now.URL && was.BasicAuth != "" }
		if now.BasicAuth != "" && !now.Secure && now.RedirectTo == "" && !slices.ContainsFunc(current, hadPassword) {
			text := "the passwords for " + now.Key() + " travel unencrypted, because its url has http://"
			notes = append(notes, applynote.Note{Code: applynote.PlainPassword, Text: text})
		}
	}
	return notes[:min(len(notes), maxPortNotes)]
}

// warningsOfRollback returns the warnings for a rollback that has not been submitted yet.
func (s *Server) warningsOfRollback(verb *fsm.Verb) (note string) {
	name := tree.TreeName(verb.Path)
	old := s.revertTarget(name, verb.Version)
	s.cluster.Machine().View(func(v fsm.View) {
		if old == nil || v.Tree(name) == nil {
			return
		}
		target, kept, _ := v.Tree(name).KeepProtections(*old) // the state machine gives the refusal
		warnings := applynote.Texts(plainPasswordNotes(v, &target))
		if len(kept) > 0 {
			warnings = append(warnings, "the rollback keeps the current "+strings.Join(kept[:min(len(kept), maxPortNotes)], ", ")+", which only an apply changes")
		}
		note = strings.Join(append(warnings, keptRunNotes(v, &target)...), "; ")
	})
	return note
}
