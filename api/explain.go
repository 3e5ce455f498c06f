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
	"github.com/selfware/selfware/tree"
)

// Explanation tells how long each kind of fault can keep children from running.
type Explanation struct {
	Profile  string      `json:"profile" enum:"lan,fast,wan"`
	Children []Explained `json:"children"`
}

// Explained is one worker. Its gaps are in the order of the faults, which is the same for all
// workers.
type Explained struct {
	Path      string `json:"path"`
	Exclusive bool   `json:"exclusive"`
	By        string `json:"by,omitempty" doc:"The child, supervisor or tree that makes it exclusive"`
	Note      string `json:"note,omitempty"`
	Gaps      []Gap  `json:"gaps"`
	// Clients has an entry for each of its ports.
	Clients []ClientWaits `json:"clients,omitempty"`
}

// Gap is the longest time for which no process of a child runs because of a fault, as long as a
// majority of the voters is healthy. The time that the program itself takes to start is not
// included.
type Gap struct {
	Fault   string        `json:"fault"`
	Longest time.Duration `json:"longest" doc:"In nanoseconds"`
	Terms   []GapTerm     `json:"terms,omitempty" doc:"What it is the sum of"`
	Note    string        `json:"note,omitempty"`
}

// GapTerm is one summand of a Gap.
type GapTerm struct {
	Time time.Duration `json:"time" doc:"In nanoseconds; negative where it is taken off"`
	What string        `json:"what"`
}

// Explain explains the workers of a tree at and below a path, with the times of a profile. It
// fails if there is no such profile.
func Explain(profile string, s tree.Spec, under string) (Explanation, error) {
	e := explainer{under: under, profile: profile, addresses: s.Addresses()}
	for _, exclusive := range []bool{false, true} {
		gaps, err := decide.GapsOf(profile, exclusive)
		if err != nil {
			return Explanation{}, err
		}
		for _, g := range gaps {
			e.gaps[bit(exclusive)] = append(e.gaps[bit(exclusive)], gapOf(g))
		}
	}
	by := ""
	if s.Exclusive {
		by = s.Name
	}
	e.children(s.Name, by, s.Strategy, s.Expand().Children)
	if len(s.After) > 0 {
		for i := range e.found {
			e.found[i].Note = joined(e.found[i].Note, "also stops with what its tree comes after ("+strings.Join(s.After, ", ")+"), and starts after it")
		}
	}
	return Explanation{Profile: profile, Children: e.found}, nil
}

func bit(b bool) int {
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

// children explains the children of a supervisor. by is the ancestor that makes them exclusive,
// if any.
func (e *explainer) children(parent, by string, strategy tree.Strategy, children []tree.ChildSpec) {
	held := strategy != tree.OneForOne && by == "" && slices.ContainsFunc(children, anyExclusive)
	for _, c := range children {
		path, own := parent+"/"+c.ID, by
		if own == "" && c.Exclusive {
			own = path
		}
		if c.Supervisor != nil {
			e.children(path, own, c.Supervisor.Strategy, c.Children)
			continue
		}
		if path != e.under && !strings.HasPrefix(path, e.under+"/") {
			continue
		}
		x := Explained{Path: path, Exclusive: own != "", By: own, Gaps: e.gaps[bit(own != "")]}
		switch {
		case c.Job != nil:
			x.Note = "a job: a run that is lost has failed, and is repeated only as its restart_type says"
		case c.RestartType == tree.Temporary:
			x.Note = "temporary: it is not started again"
		case c.Stays:
			x.Note = "move_after: never: it waits for its node, however long that takes"
		case own == "" && held:
			x.Note = fmt.Sprintf("%s: where exclusive siblings must end with it, it waits for them", strategy)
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

func (s *Server) explain(ctx context.Context, in *explainInput) (*answer[Explanation], error) {
	return look(ctx, s, in.Asked, func(p *picture) (Explanation, error) {
		all := Explanation{Profile: profileOf(s.cfg.Self.Profile), Children: []Explained{}}
		names := p.treeNames()
		if in.Path != "" {
			if _, _, err := p.find(in.Path); err != nil {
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
				all.Children[i].Note = joined(all.Children[i].Note, decide.WorkerNote(all.Profile))
			}
		}
		return all, nil
	})
}

// profileOf returns the profile of a node; lan if it has none.
func profileOf(named string) string {
	if named == "" {
		return "lan"
	}
	return named
}

// addHooks counts the time limits of a program's hooks. No process of it runs during before_start, so that
// makes each gap longer.
func (x *Explained) addHooks(p *tree.Program) {
	if limit := tree.HookTime(p.BeforeStart); limit > 0 {
		x.Gaps = slices.Clone(x.Gaps)
		for i := range x.Gaps {
			if g := &x.Gaps[i]; g.Longest > 0 {
				g.Longest += limit
				g.Terms = append(slices.Clip(g.Terms), GapTerm{limit, "for before_start of " + x.Path})
			}
		}
		x.Note = joined(x.Note, fmt.Sprintf("with %s for before_start", limit))
	}
	if limit := tree.HookTime(p.AfterStart); limit > 0 {
		x.Note = joined(x.Note, fmt.Sprintf("after_start may take %s more", limit))
	}
	if limit := tree.HookTime(p.BeforeStop) + tree.HookTime(p.AfterStop); limit > 0 {
		x.Note = joined(x.Note, fmt.Sprintf("a stop may take %s with its hooks", limit+cmp.Or(p.Grace, tree.DefaultGrace)))
	}
}
