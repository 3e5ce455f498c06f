package decide

import (
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// earlyRetryCommands returns a command for each child that waits for a retry although a child that it needs is up again.
func earlyRetryCommands(v fsm.View, now time.Duration) (cmds []fsm.Command) {
	for _, name := range v.TreeNames() {
		for _, r := range v.Tree(name).Retrying() {
			if use := findUseThatCameUp(v, r); use != "" && now < r.At && len(cmds) < maxAssigns {
				cmds = append(cmds, fsm.Command{Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: fsm.VerbRetry, Path: r.Path, Use: use}})
			}
		}
	}
	return cmds
}

// findUseThatCameUp returns an element of r.Uses that has begun to serve since the child failed, or "".
func findUseThatCameUp(v fsm.View, r tree.Retrying) string {
	for _, use := range r.Uses {
		t, path := v.Tree(tree.TreeName(use)), use // a child that another starts after need not have a port
		if t == nil {
			continue
		}
		if address := v.Address(use); address != nil {
			path = address.Path
		}
		if since, serves := t.ServingSince(path); serves && since > r.UpAfter {
			return use
		}
	}
	return ""
}
