package api

import (
	"fmt"

	"github.com/selfware/selfware/tree"
)

// This file handles the trees that version 0.8 has stored with its earlier defaults.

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
