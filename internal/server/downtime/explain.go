package downtime

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/paths"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/decide/profiles"
	"github.com/selfware/selfware/tree"
)

// Explain computes the downtimes of the workers at and below a path in a tree, using the timings of a
// profile. It fails if there is no such profile.
func Explain(profile string, s tree.Spec, under string) (apitype.Explanation, error) {
	e := explainer{under: under, profile: profile, addresses: s.Addresses()}
	for _, exclusive := range []bool{false, true} {
		gaps, err := decide.GapsOf(profile, exclusive)
		if err != nil {
			return apitype.Explanation{}, err
		}
		for _, g := range gaps {
			e.gaps[boolToInt(exclusive)] = append(e.gaps[boolToInt(exclusive)], gapOf(g))
		}
	}
	by := ""
	if s.Exclusive {
		by = s.Name
	}
	e.explainChildren(s.Name, by, s.Strategy, s.Expand().Children)
	if len(s.After) > 0 {
		for i := range e.found {
			e.found[i].Note = textutil.JoinClauses(e.found[i].Note, "also stops with what its tree comes after ("+strings.Join(s.After, ", ")+"), and starts after it")
		}
	}
	return apitype.Explanation{Profile: profile, Children: e.found}, nil
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

func gapOf(g decide.Gap) apitype.Gap {
	out := apitype.Gap{Fault: string(g.Fault), Longest: g.Length(), Note: g.Note}
	for _, t := range g.Terms {
		out.Terms = append(out.Terms, apitype.GapTerm(t))
	}
	return out
}

// explainer visits the workers of a tree.
type explainer struct {
	under, profile string
	gaps           [2][]apitype.Gap // [0] of ordinary children, [1] of exclusive ones
	addresses      []tree.Address
	found          []apitype.Explained
}

// explainChildren explains the children of a supervisor. exclusiveBy is the ancestor that makes them
// exclusive, if any.
func (e *explainer) explainChildren(parent, exclusiveBy string, strategy tree.Strategy, children []tree.ChildSpec) {
	held := strategy != tree.OneForOne && exclusiveBy == "" && slices.ContainsFunc(children, anyExclusive)
	for _, c := range children {
		path, own := parent+"/"+c.ID, exclusiveBy
		if own == "" && c.Exclusive {
			own = path
		}
		if c.Supervisor != nil {
			e.explainChildren(path, own, c.Supervisor.Strategy, c.Children)
			continue
		}
		if !paths.IsWithin(path, e.under) {
			continue
		}
		needsLease := own != "" || c.Program.Mirror > 0
		x := apitype.Explained{Path: path, Exclusive: needsLease, By: own, Gaps: e.gaps[boolToInt(needsLease)]}
		switch {
		case c.Job != nil:
			x.Note = "a job: a run that is lost has failed, and is repeated only as its restart_type says"
		case c.RestartType == tree.Temporary:
			x.Note = "temporary: it is not started again"
		case c.Program.Mirror > 0:
			x.Note = "mirrored: it needs a lease, and fails over only while its standby is in sync; add about a second for the mount"
		case len(c.Program.Volumes) > 0:
			x.Note = "it has volumes: it waits for their node, however long that takes"
		case c.Stays:
			x.Note = "move_after: never: it waits for its node, however long that takes"
		case own == "" && held:
			x.Note = fmt.Sprintf("%s: if exclusive siblings must stop with it, it waits for them", strategy)
		}
		addHooks(&x, c.Program)
		x.Clients = e.clientWaits(path, &c, x.Gaps)
		e.found = append(e.found, x)
	}
}

func anyExclusive(c tree.ChildSpec) bool {
	return c.Exclusive || c.Program != nil && c.Program.Mirror > 0 || slices.ContainsFunc(c.Children, anyExclusive)
}

// addHooks adds the timeouts of a program's hooks to the explanation. The program is not running during
// before_start, so that hook makes each downtime longer.
func addHooks(x *apitype.Explained, p *tree.Program) {
	if limit := tree.HookTime(p.BeforeStart); limit > 0 {
		x.Gaps = slices.Clone(x.Gaps)
		for i := range x.Gaps {
			if g := &x.Gaps[i]; g.Longest > 0 {
				g.Longest += limit
				g.Terms = append(slices.Clip(g.Terms), apitype.GapTerm{Time: limit, What: "for before_start of " + x.Path})
			}
		}
		x.Note = textutil.JoinClauses(x.Note, fmt.Sprintf("with %s for before_start", limit))
	}
	if limit := tree.HookTime(p.AfterStart); limit > 0 {
		x.Note = textutil.JoinClauses(x.Note, fmt.Sprintf("after_start may take %s more", limit))
	}
	if limit := tree.HookTime(p.BeforeStop) + tree.HookTime(p.AfterStop); limit > 0 {
		x.Note = textutil.JoinClauses(x.Note, fmt.Sprintf("a stop may take %s with its hooks", limit+cmp.Or(p.Grace, tree.DefaultGrace)))
	}
}

// clientWaits explains the ports of a worker.
func (e *explainer) clientWaits(worker string, c *tree.ChildSpec, gaps []apitype.Gap) (all []apitype.ClientWaits) {
	for _, p := range c.Program.Ports {
		w := apitype.ClientWaits{Port: p.Name, Of: worker, Hold: cmp.Or(p.Hold, profiles.Hold(decide.TimesOf(gossip.Profile(e.profile))))}
		if a := tree.FindAddress(e.addresses, path.Dir(worker)+":"+p.Name); a != nil {
			w.Of = a.Path
		}
		for _, g := range gaps {
			longest := g.Longest
			if g.Fault == string(decide.Partition) { // the worker may keep running, but clients on the other side cannot reach it
				longest = gaps[slices.Index(decide.Faults, decide.LeaderLost)].Longest
			}
			w.Waits = append(w.Waits, apitype.Gap{Fault: g.Fault, Longest: longest})
			if longest > w.Hold && w.Warning == "" {
				w.Warning = fmt.Sprintf("%s may take longer than hold: client connections are then reset", g.Fault)
			}
		}
		if c.Program.Mirror == 0 && (c.Stays || len(c.Program.Volumes) > 0) {
			w.Warning = "until its node is back, client connections are reset when hold has passed"
		}
		all = append(all, w)
	}
	return all
}
