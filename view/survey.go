package view

import (
	"cmp"
	"time"

	"github.com/selfware/selfware/cluster/decide"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/tree"
)

// Times after which a problem changes its severity, or leaves the list.
const (
	patience  = time.Minute // for a node, another tree, or an order
	recently  = time.Hour   // for what is over, but may happen again
	forgotten = 24 * time.Hour
)

// survey is one look at the state. Each worker that should run and does not is counted by exactly
// one finding.
type survey struct {
	Overview
	v     fsm.View
	r     Reports
	now   time.Duration
	nodes []*fsm.Node
	names Names

	findings []*finding
	// found and omitted count by severity: findings as they began, and problems that got none.
	found, omitted [3]int
	byKey          map[findingKey]*finding
	absent         map[string]*finding    // nodes that are lost or silent, by id
	walks          map[string]*walk       // by tree
	unready        map[string]ChildReport // by path

	asked     map[string]demands // by node id
	pinned    bool               // a child cannot run on just any node with room
	explained int
	promised  time.Duration
	history   []tree.Decision // a buffer
}

// finding is a problem to which children are still being added. It may have ids of nodes.
type finding struct {
	Problem
	since time.Duration // cluster time; 0 if it is not known
	// subjects counts the workers that have the problem themselves, and first is one of them. If does is
	// set, the headline is made of them and of does, or do if they are several.
	subjects int
	first    string
	does, do string
}

type findingKey struct {
	kind  Kind
	about string
}

func newSurvey(v fsm.View, r Reports, now time.Duration) *survey {
	s := &survey{
		v: v, r: r, now: max(now, v.Clock()), nodes: v.Nodes(), names: NamesOf(v),
		byKey: map[findingKey]*finding{}, absent: map[string]*finding{}, walks: map[string]*walk{}, asked: map[string]demands{},
		unready: map[string]ChildReport{},
	}
	s.Overview = Overview{Leader: s.names.Of(r.Leader), Index: v.Index(), Now: s.wall(s.now), Age: r.Age, Problems: []Problem{}}
	if at := v.LastRecord(); at > 0 {
		s.LastChange = time.UnixMilli(at).UTC()
	}
	if r.NoLeader { // nobody knows what has become of the children since
		s.now = max(now-r.Age, v.Clock())
	}
	return s
}

// wall returns about what the leader's clock showed at a cluster time.
func (s *survey) wall(at time.Duration) time.Time { return time.UnixMilli(s.v.WallAt(at)).UTC() }

// find returns the finding of a kind about something. If it is new, describe fills it in. It has the
// worst severity and the earliest time that it was asked for with.
func (s *survey) find(kind Kind, about string, severity Severity, since time.Duration, describe func(*finding)) *finding {
	key := findingKey{kind, about}
	f := s.byKey[key]
	if f == nil {
		f = &finding{Problem: Problem{ID: string(kind) + ":" + s.names.Of(about), Kind: kind, Severity: severity}, since: since}
		s.byKey[key], s.findings = f, append(s.findings, f)
		describe(f)
		s.found[f.Severity.rank()]++
	}
	f.raise(severity)
	f.since = min(f.since, since)
	return f
}

// crowdedOut only counts a problem if those of its severity fill the list already. Wording thousands would
// hold up the state.
func (s *survey) crowdedOut(severity Severity) bool {
	rank := severity.rank()
	if s.found[rank] < MaxProblems {
		return false
	}
	s.omitted[rank]++
	return true
}

func (f *finding) raise(to Severity) {
	if to.rank() < f.Severity.rank() {
		f.Severity = to
	}
}

// has adds a worker that has the problem itself.
func (f *finding) has(path string) *finding {
	f.subjects, f.first = f.subjects+1, cmp.Or(f.first, path)
	return f
}

func (f *finding) advise(r ...Remedy) { f.Remedies = append(f.Remedies, r...) }

// after returns one severity until something has lasted for a while, and then another.
func (s *survey) after(since, while time.Duration, first, then Severity) Severity {
	if s.now-since >= while {
		return then
	}
	return first
}

// promise returns the longest time for which `explain` lets a fault keep an exclusive child from running.
func (s *survey) promise() time.Duration {
	if s.promised == 0 {
		profile := ""
		for _, n := range s.nodes {
			profile = cmp.Or(profile, n.Profile)
		}
		gaps, _ := decide.GapsOf(cmp.Or(profile, string(gossip.LAN)), true)
		for _, g := range gaps {
			s.promised = max(s.promised, g.Length())
		}
	}
	return cmp.Or(s.promised, patience)
}

// problem puts a finding into its final words.
func (s *survey) problem(f *finding) Problem {
	p := f.Problem
	p.Node, p.Cause = s.names.Of(p.Node), s.names.Text(p.Cause)
	if f.since > 0 {
		p.Since = s.wall(f.since)
	}
	switch {
	case f.does == "":
	case f.subjects > 1:
		p.Headline = number(f.subjects) + " children of " + p.Path + " " + f.do
	default:
		p.Headline = f.first + " " + f.does
	}
	if p.Down > f.subjects {
		p.Headline += ": " + count(p.Down, "child does not run", "children do not run")
	}
	return p
}
