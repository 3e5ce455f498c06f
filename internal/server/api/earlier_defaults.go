package api

import (
	"fmt"
	"net/http"
	"regexp"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/answers/risk"
	"github.com/selfware/selfware/tree"
)

// This file handles the trees that version 0.8 has stored with its earlier defaults, and the files that its command sends.

// serviceRuleNotes describes what changes for a tree that gets the service rules, since no key in the list of changes shows
// it. old is nil for a new tree.
func serviceRuleNotes(old *tree.Spec) []string {
	if old == nil || old.HasServiceRules() {
		return nil
	}
	return []string{fmt.Sprintf("%s has the defaults of an earlier version, and gets today's; `selfware-node tree --file %[1]s` prints the keys that keep its behavior. "+
		"Whatever the keys, instances will take turns in a restart or a move, a drain will leave a child running that fits on no other node, "+
		"and a stop will wait up to 5s for connections unless the port sets drain", old.Name)}
}

// defaultsMarker matches the key that package client adds to each file. With it, version 0.8 has today's defaults too.
var defaultsMarker = regexp.MustCompile(`\bedition["']?\s*:\s*2\b`)

// checkUnmarkedFile refuses a file without defaultsMarker if its sender may rely on the earlier defaults, and harm would follow.
// next is the tree of the file.
func (s *Server) checkUnmarkedFile(in Written, text string, next *tree.Spec) error {
	if defaultsMarker.MatchString(text) {
		return nil
	}
	const advice = "apply it with the command of version 0.9 or later"
	// Every command names its user. That of version 0.8 rewrites such a file, without the keys that were its defaults.
	if in.By != "api" && needsStore(next) {
		return newProblem(http.StatusConflict, apitype.CodeRefused, "an older command may have left keys out of the file of "+next.Name+"; "+advice)
	}
	var harmful risk.List
	s.cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(next.Name); t != nil && !t.Spec().HasServiceRules() {
			harmful = risk.CompareDefaults(t.Spec(), *next)
		}
	})
	if len(harmful) > 0 {
		return newProblem(http.StatusConflict, apitype.CodeRefused,
			fmt.Sprintf("%s has the defaults of an earlier version, and with this file %v. If you mean the change, %s, and give it --yes", next.Name, harmful[0], advice))
	}
	return nil
}
