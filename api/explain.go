package api

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/textutil"
	"github.com/selfware/selfware/tree"
)

// Explanation describes how much downtime each kind of fault can cause for children.
type Explanation struct {
	Profile  string      `json:"profile" enum:"lan,fast,wan"`
	Children []Explained `json:"children"`
}

// Explained is the explanation for one worker. Gaps lists the faults in the same order for all workers.
type Explained struct {
	Path      string `json:"path"`
	Exclusive bool   `json:"exclusive"`
	By        string `json:"by,omitempty" doc:"The child, supervisor or tree that makes it exclusive"`
	Note      string `json:"note,omitempty"`
	Gaps      []Gap  `json:"gaps"`
	// Clients has an entry for each of its ports.
	Clients []ClientWaits `json:"clients,omitempty"`
}

// Gap is the longest downtime of a child that a fault can cause, as long as a majority of the voters is
// healthy. It does not include the time that the program itself takes to start.
type Gap struct {
	Fault   string        `json:"fault"`
	Longest time.Duration `json:"longest" doc:"In nanoseconds"`
	Terms   []GapTerm     `json:"terms,omitempty" doc:"The parts that add up to this time"`
	Note    string        `json:"note,omitempty"`
}

// GapTerm is one of the durations that add up to a Gap.
type GapTerm struct {
	Time time.Duration `json:"time" doc:"In nanoseconds; negative if it is subtracted"`
	What string        `json:"what"`
}

// Explain computes the downtimes of the workers at and below a path in a tree, using the timings of a
// profile. It fails if there is no such profile.
func Explain(profile string, s tree.Spec, under string) (Explanation, error) {
	e := explainer{under: under, profile: profile, addresses: s.Addresses()}
	for _, exclusive := range []bool{false, true} {
		gaps, err := decide.GapsOf(profile, exclusive)
		if err != nil {
			return Explanation{}, err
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
	return Explanation{Profile: profile, Children: e.found}, nil
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

func gapOf(g decide.Gap) Gap {
	out := Gap{Fault: string(g.Fault), Longest: g.Length(), Note: g.Note}
	for _, t := range g.Terms {
		out.Terms = append(out.Terms, GapTerm(t))
	}
	return out
}

// explainer visits the workers of a tree.
type explainer struct {
	under, profile string
	gaps           [2][]Gap // [0] of ordinary children, [1] of exclusive ones
	addresses      []tree.Address
	found          []Explained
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
		if path != e.under && !strings.HasPrefix(path, e.under+"/") {
			continue
		}
		x := Explained{Path: path, Exclusive: own != "", By: own, Gaps: e.gaps[boolToInt(own != "")]}
		switch {
		case c.Job != nil:
			x.Note = "a job: a run that is lost has failed, and is repeated only as its restart_type says"
		case c.RestartType == tree.Temporary:
			x.Note = "temporary: it is not started again"
		case len(c.Program.Volumes) > 0:
			x.Note = "it has volumes: it waits for their node, however long that takes"
		case c.Stays:
			x.Note = "move_after: never: it waits for its node, however long that takes"
		case own == "" && held:
			x.Note = fmt.Sprintf("%s: if exclusive siblings must stop with it, it waits for them", strategy)
		}
		x.addHooks(c.Program)
		x.Clients = e.clientWaits(path, &c, x.Gaps)
		e.found = append(e.found, x)
	}
}

func anyExclusive(c tree.ChildSpec) bool {
	return c.Exclusive || slices.ContainsFunc(c.Children, anyExclusive)
}

type explainInput struct {
	Asked
	Path string `query:"path" maxLength:"8192" doc:"Path of a worker, a supervisor or a tree; all trees if empty" example:"shop/web"`
}

func (s *Server) getExplanation(ctx context.Context, in *explainInput) (*answer[Explanation], error) {
	return answerRead(ctx, s, in.Asked, func(p *stateReader) (Explanation, error) {
		all := Explanation{Profile: profileOrDefault(s.cfg.Self.Profile), Children: []Explained{}}
		names := p.treeNames()
		if in.Path != "" {
			if _, _, err := p.findChild(in.Path); err != nil {
				return all, err
			}
			names = []string{tree.TreeName(in.Path)}
		}
		for _, name := range names {
			under := name
			if in.Path != "" {
				under = in.Path
			}
			e, err := Explain(all.Profile, p.v.Tree(name).Shape(), under)
			if err != nil {
				return all, err
			}
			all.Children = append(all.Children, e.Children...)
		}
		if slices.ContainsFunc(p.v.Nodes(), func(n *fsm.Node) bool { return n.Worker && n.State != fsm.NodeGone }) {
			for i := range all.Children {
				all.Children[i].Note = textutil.JoinClauses(all.Children[i].Note, decide.WorkerNote(all.Profile))
			}
		}
		return all, nil
	})
}

// profileOrDefault returns the name of a profile, or "lan" if the name is empty.
func profileOrDefault(named string) string {
	if named == "" {
		return "lan"
	}
	return named
}

// addHooks adds the timeouts of a program's hooks to the explanation. The program is not running during
// before_start, so that hook makes each downtime longer.
func (x *Explained) addHooks(p *tree.Program) {
	if limit := tree.HookTime(p.BeforeStart); limit > 0 {
		x.Gaps = slices.Clone(x.Gaps)
		for i := range x.Gaps {
			if g := &x.Gaps[i]; g.Longest > 0 {
				g.Longest += limit
				g.Terms = append(slices.Clip(g.Terms), GapTerm{limit, "for before_start of " + x.Path})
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
