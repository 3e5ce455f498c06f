package problems

import (
	"cmp"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// Times after which a problem changes its severity, or leaves the list.
const (
	waitTolerance  = time.Minute // how long to wait for a node, another tree, or an order
	recentWindow   = time.Hour   // how long to list what is over, but may happen again
	forgottenAfter = 24 * time.Hour
)

// survey collects the problems of one state. Each worker that should be running and is not is counted by
// exactly one finding.
type survey struct {
	view.Overview
	v       fsm.View
	r       Reports
	now     time.Duration
	nodes   []*fsm.Node
	names   naming.Names
	volumes volumestatus.List

	findings []*finding
	// found counts the findings by their initial severity. omitted counts, by severity, the problems
	// that got no finding.
	found, omitted [3]int
	byKey          map[findingKey]*finding
	absent         map[string]*finding    // nodes that are lost or unreachable, by id
	walks          map[string]*treeWalk   // by tree
	childReports   map[string]childReport // by path
	cutPairs       []string               // see checkPeers
	serving        map[string]bool        // the results of treeWalk.serves
	liveness       livenessSurvey
	missingReports int // how many nodes are up, and have not said which problems they have

	reserved    map[string]reservationCounts // by node id
	pinned      bool                         // a child cannot run on just any node with room
	explained   int
	asleep      int // the part of Running that has no process
	maxDowntime time.Duration
	history     []tree.Decision // a buffer
}

// finding is a problem to which children are still being added. It may contain node ids.
type finding struct {
	view.Problem
	since time.Duration // cluster time; 0 if it is not known
	// subjects counts the workers that have the problem themselves, and first is one of them. If
	// singular is set, the headline names the workers, followed by singular or plural.
	subjects         int
	first            string
	singular, plural string
	// siteDown is a URL that no instance serves because of the problem, or "".
	siteDown string
	// volumes has the names of the lost volumes that the workers wait for.
	volumes []string
	// lostInstances is set for the named instances that wait for their volumes on one node.
	lostInstances lostInstances
	// erasure is the number of the first erasure that the finding is about.
	erasure uint64
	// isShortOfRoom is set for a node that is short of memory or disk space.
	isShortOfRoom bool

	// lostHolder is the id of a node that does not run, and has the volume, standby or backup that the finding is about.
	lostHolder string
	// downUsedChild is the path of a child that the failing program uses, and that does not serve.
	downUsedChild string
	// loss is the finding about the lost node that explains this finding, or nil. A loss explains itself.
	loss *finding
	// downInConsequences is the sum of Down over the other findings that a loss explains.
	downInConsequences int
}

type findingKey struct {
	kind  view.Kind
	about string
}

func newSurvey(v fsm.View, r Reports, now time.Duration) *survey {
	s := &survey{
		v: v, r: r, now: max(now, v.Clock()), nodes: v.Nodes(), names: naming.NamesFor(v, r.Tree), volumes: volumestatus.Describe(v),
		byKey: map[findingKey]*finding{}, absent: map[string]*finding{}, walks: map[string]*treeWalk{}, reserved: map[string]reservationCounts{},
		childReports: map[string]childReport{}, serving: map[string]bool{},
		liveness: newLivenessSurvey(),
	}
	s.Overview = view.Overview{Leader: s.names.Of(r.Leader), Index: v.Index(), Now: s.wallTime(s.now), Age: r.Age, Problems: []view.Problem{}}
	if at := v.LastRecord(); at > 0 {
		s.LastChange = time.UnixMilli(at).UTC()
	}
	if r.NoLeader { // what has happened to the children since then is unknown
		s.now = max(now-r.Age, v.Clock())
	}
	return s
}

// wallTime converts a cluster time to the approximate time on the leader's wall clock.
func (s *survey) wallTime(at time.Duration) time.Time { return time.UnixMilli(s.v.WallAt(at)).UTC() }

// addFinding returns the finding for a kind and a subject. If the finding is new, describe fills it in.
// The finding keeps the worst severity and the earliest time of all calls.
func (s *survey) addFinding(kind view.Kind, subject string, severity view.Severity, since time.Duration, describe func(*finding)) *finding {
	key := findingKey{kind, subject}
	f := s.byKey[key]
	if f == nil {
		f = &finding{ID: string(kind) + ":" + s.names.Of(subject), Kind: kind, Severity: severity, since: since}
		s.byKey[key], s.findings = f, append(s.findings, f)
		describe(f)
		s.found[rankOf(f.Severity)]++
	}
	f.raiseSeverity(severity)
	f.since = min(f.since, since)
	return f
}

// omitIfListFull reports whether the list is already full of problems with this severity, and if so
// counts one more as omitted. Describing thousands of problems would keep the state locked for too long.
func (s *survey) omitIfListFull(severity view.Severity) bool {
	rank := rankOf(severity)
	if s.found[rank] < view.MaxProblems {
		return false
	}
	s.omitted[rank]++
	return true
}

func (f *finding) raiseSeverity(to view.Severity) {
	if rankOf(to) < rankOf(f.Severity) {
		f.Severity = to
	}
}

// addSubject adds a worker that has the problem itself.
func (f *finding) addSubject(path string) *finding {
	f.subjects, f.first = f.subjects+1, cmp.Or(f.first, path)
	return f
}

func (f *finding) addRemedies(r ...view.Remedy) { f.Remedies = append(f.Remedies, r...) }

// severityByAge returns first until threshold has passed since the given time, and then afterwards.
func (s *survey) severityByAge(since, threshold time.Duration, first, then view.Severity) view.Severity {
	if s.now-since >= threshold {
		return then
	}
	return first
}

// maxExclusiveDowntime returns the longest downtime that `explain` shows for an exclusive child.
func (s *survey) maxExclusiveDowntime() time.Duration {
	if s.maxDowntime == 0 {
		profile := ""
		for _, n := range s.nodes {
			profile = cmp.Or(profile, n.Profile)
		}
		gaps, _ := decide.GapsOf(cmp.Or(profile, string(gossip.LAN)), true)
		for _, g := range gaps {
			s.maxDowntime = max(s.maxDowntime, g.Length())
		}
	}
	return cmp.Or(s.maxDowntime, waitTolerance)
}

// toProblem converts a finding to a Problem, with node names and its final headline.
func (s *survey) toProblem(f *finding) view.Problem {
	p := f.Problem
	p.Node, p.Cause = s.names.Of(p.Node), s.names.Text(p.Cause)
	p.Remedies = s.replaceRefusedRemedies(p.Remedies)
	if f.since > 0 {
		p.Since = s.wallTime(f.since)
	}
	switch {
	case f.singular == "":
	case f.subjects > 1:
		p.Headline = textutil.Number(f.subjects) + " children of " + p.Path + " " + f.plural
	default:
		p.Headline = f.first + " " + f.singular
	}
	if f.loss != nil && !f.isLoss() {
		p.CausedBy = f.loss.ID
	}
	if down := p.Down + f.downInConsequences; down > f.subjects {
		p.Headline += ": " + textutil.LargeCount(down, "child does not run", "children do not run")
	}
	if f.siteDown != "" {
		p.Headline = f.siteDown + " is down: " + p.Headline
	}
	return p
}
