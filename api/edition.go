package api

import "github.com/selfware/selfware/tree"

// editionNotes returns a note about the changed defaults if a plan changes the edition of a tree. The list
// of changes leaves those defaults out. old is nil for a new tree.
func editionNotes(old, next *tree.Spec) []string {
	switch {
	case old == nil || old.Edition == next.Edition:
		return nil
	case next.Edition == tree.EditionServices:
		return []string{"edition 2 changes the defaults, where the file sets nothing else: a child or a tree that reaches its restart limit is retried " +
			"after 30s to 5m, instances move after 3 crashes and spread out again, and updates are rolling with automatic rollback"}
	}
	return []string{"without edition 2 the defaults change, where the file sets nothing else: a child that reaches its restart limit can stop the whole " +
		"tree for good, instances do not move for crashes or balance, and changed children restart all at once without rollback"}
}
