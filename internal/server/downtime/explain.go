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
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// Explain computes the downtimes of the workers at and below a path in a tree, using the timings of a
// profile. It fails if there is no such profile.
func Explain(profile string, s tree.Spec, under string) (apitype.Explanation, error) {
	ordinary, err := decide.GapsOf(profile, false)
	if err != nil {
		return apitype.Explanation{}, err
	}
	exclusive, err := decide.GapsOf(profile, true)
	if err != nil {
		return apitype.Explanation{}, err
	}
	e := explainer{
		file: &s, under: under, profile: profile, addresses: s.Addresses(),
		ordinaryGaps: convertGaps(ordinary), exclusiveGaps: convertGaps(exclusive), standInGaps: convertGaps(decide.GapsWithStandIn(profile)),
	}
	root := supervisor{path: s.Name, strategy: s.Strategy, update: s.Update}
	if s.Exclusive {
		root.exclusiveBy = s.Name
	}
	e.explainChildren(root, s.Expand().Children)
	if len(s.After) > 0 {
		for i := range e.found {
			e.found[i].Note = textutil.JoinClauses(e.found[i].Note, "also stops with what its tree comes after ("+strings.Join(s.After, ", ")+"), and starts after it")
		}
	}
	return apitype.Explanation{Profile: profile, Children: e.found, Note: decide.BrakeNote(profile)}, nil
}

func convertGaps(gaps []decide.Gap) (all []apitype.Gap) {
	for _, g := range gaps {
		out := apitype.Gap{Fault: string(g.Fault), Longest: g.Length(), Note: g.Note}
		for _, t := range g.Terms {
			out.Terms = append(out.Terms, apitype.GapTerm(t))
		}
		all = append(all, out)
	}
	return all
}

// explainer visits the workers of a tree.
type explainer struct {
	file           *tree.Spec
	under, profile string
	addresses      []tree.Address
	found          []apitype.Explained

	ordinaryGaps, exclusiveGaps []apitype.Gap
	standInGaps                 []apitype.Gap // nil if the profile has no stand-ins
}

// supervisor is what the children of a supervisor inherit.
type supervisor struct {
	path        string
	spec        *tree.ChildSpec // nil for the root
	strategy    tree.Strategy
	update      *tree.UpdatePolicy // the nearest policy, or nil
	exclusiveBy string             // the path of the ancestor that makes the children exclusive, or ""
}

// explainChildren explains the children of a supervisor.
func (e *explainer) explainChildren(parent supervisor, children []tree.ChildSpec) {
	strategy := parent.strategy
	held := strategy != tree.OneForOne && parent.exclusiveBy == "" && slices.ContainsFunc(children, anyExclusive)
	for _, c := range children {
		path, own := parent.path+"/"+c.ID, parent.exclusiveBy
		if own == "" && c.Exclusive {
			own = path
		}
		if s := c.Supervisor; s != nil {
			e.explainChildren(supervisor{path: path, spec: &c, strategy: s.Strategy, update: cmp.Or(s.Update, parent.update), exclusiveBy: own}, c.Children)
			continue
		}
		if !paths.IsWithin(path, e.under) {
			continue
		}
		x := apitype.Explained{Path: path, By: own, Gaps: e.ordinaryGaps}
		if own != "" || c.Program.Mirror > 0 {
			x.Exclusive, x.Gaps = true, e.exclusiveGaps
		}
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
		case own == "":
			if held {
				x.Note = fmt.Sprintf("%s: if exclusive siblings must stop with it, it waits for them", strategy)
			}
			e.addStandIn(&x, parent, &c)
		}
		addHooks(&x, c.Program)
		x.Clients = e.clientWaits(&x, &c)
		e.found = append(e.found, x)
	}
}

// addStandIn gives a worker the downtimes of its stand-in, or says why it gets none.
func (e *explainer) addStandIn(x *apitype.Explained, parent supervisor, worker *tree.ChildSpec) {
	if e.standInGaps == nil {
		return
	}
	if conflict := core.StandInConflict(e.file, parent.spec, worker, parent.update, false); conflict != "" {
		x.Note = textutil.JoinClauses(x.Note, "no stand-in: "+conflict)
		return
	}
	x.StandIn, x.Gaps = true, e.standInGaps
	if len(parent.spec.Children) > 1 {
		x.Note = textutil.JoinClauses(x.Note, "if another instance serves, this one starts again only when its node is lost")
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
func (e *explainer) clientWaits(x *apitype.Explained, c *tree.ChildSpec) (all []apitype.ClientWaits) {
	worker, gaps := x.Path, x.Gaps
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
			if x.StandIn && longest > 0 { // the unreachable instance is still in the routes
				longest = max(longest, profiles.DetourTime)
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
