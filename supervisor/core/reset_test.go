package core

import (
	"strings"

	"github.com/selfware/selfware/tree"
)

// wasReset tells whether the last input had the restarts charged at path forgotten.
func (r *rig) wasReset(path string) bool {
	r.Helper()
	in, reset := r.last.(tree.Reset)
	if !reset || r.tree.nodes.byPath[in.Path] == nil {
		return false
	}
	n, of := r.tree.nodes.byPath[path], r.tree.nodes.byPath[in.Path]
	shared := of.parent != nil && of.parent.policy.Shared() && path == of.parent.path
	return underPath(path, in.Path) && n.parent != nil || shared
}

// forgotten: after a reset that was taken no budget at or below its path has a charge,
// and no crashes are in a row; every decision is a reset, and says who asked and why.
func (r *rig) forgotten(in tree.Reset, ds []tree.Decision, held map[string]int) {
	r.Helper()
	for path, n := range r.tree.nodes.byPath {
		if n.parent == nil {
			continue
		}
		b := n.restartBudget()
		if underPath(path, in.Path) && (b.Used > 0 || n.life.Crashes > 0) {
			r.Fatalf("%s has %v and %d crashes in a row after its reset", path, b, n.life.Crashes)
		}
		if b.Held != held[path] {
			r.Fatalf("%s held %d back before its reset, and holds %d (P3)", path, held[path], b.Held)
		}
	}
	for _, d := range ds {
		if d.Verdict != tree.VerdictReset || !strings.Contains(d.Sentence, in.By) || !strings.Contains(d.Sentence, in.Why) {
			r.Fatalf("a reset decided %+v", d)
		}
	}
	if len(ds) == 0 || len(ds) > 1 && !underPath(ds[1].Path, in.Path) {
		r.Fatalf("a reset of %s decided %+v", in.Path, ds)
	}
}

// heldBack returns how many restarts each budget has reserved.
func heldBack(t *Tree) map[string]int {
	held := make(map[string]int)
	for path, n := range t.nodes.byPath {
		held[path] = n.restartBudget().Held
	}
	return held
}
