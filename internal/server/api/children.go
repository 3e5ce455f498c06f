package api

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// maxExplainedPerPage limits the rows of a page for which placement is run to explain why the child
// waits.
const maxExplainedPerPage = 5

type childrenInput struct {
	Asked
	apitype.ChildQuery
}

func (s *Server) getChildren(ctx context.Context, in *childrenInput) (*answer[apitype.ChildPage], error) {
	if err := s.ensureFresh(ctx, in.Asked); err != nil {
		return nil, err
	}
	l := childList{q: in.ChildQuery, words: strings.Fields(strings.ToLower(in.Filter)), usage: pageSource{s}.Usage(ctx, true)}
	l.worst = worstSeverityByPath(s.cachedOverview(in.tree, s.monitoring.clusterUsage(ctx, false, otherNodeTimeout), nil).Problems)
	a, err := s.answerFromState(in.Asked, l.buildPage)
	if err != nil {
		return nil, err
	}
	var listed []*apitype.ChildStatus
	for i := range a.Body.Rows {
		listed = append(listed, &a.Body.Rows[i].Child)
	}
	if a.Body.Of != nil {
		listed = append(listed, &a.Body.Of.Child)
	}
	s.monitoring.addSleep(ctx, listed...)
	return a, nil
}

// worstSeverityByPath returns the worst severity for each path that has a problem, and for the
// supervisors above it. problems must be sorted worst first.
func worstSeverityByPath(problems []view.Problem) map[string]view.Severity {
	worst := make(map[string]view.Severity)
	for _, q := range problems {
		for _, path := range append([]string{q.Path, q.Culprit}, q.Affects...) {
			for ; q.Severity != view.Note && path != "" && worst[path] == ""; path = path[:max(0, strings.LastIndexByte(path, '/'))] {
				worst[path] = q.Severity
			}
		}
	}
	return worst
}

// childList builds one page of children. It computes only a sort weight for each child, and builds full
// rows just for the children on the page.
type childList struct {
	*stateReader
	q        apitype.ChildQuery
	words    []string
	usage    map[string]nodereport.Sample
	worst    map[string]view.Severity
	restarts map[string]int
}

func (l *childList) buildPage(p *stateReader) (apitype.ChildPage, error) {
	l.stateReader, l.restarts, p.explained = p, p.countRestartsInLastHour(), maxExplained-maxExplainedPerPage
	page := apitype.ChildPage{Rows: []apitype.ChildRow{}}
	if l.q.Node != "" {
		n, err := p.v.Node(l.q.Node)
		if err != nil {
			return page, notFound("there is no node %q", l.q.Node)
		}
		l.q.Node = n.ID
	}
	tops := p.treeNames()
	if l.q.Path != "" {
		t, _, err := p.findChild(l.q.Path)
		if err != nil {
			return page, err
		}
		c, _ := t.Find(l.q.Path)
		tops, page.Of = []string{l.q.Path}, new(l.buildRow(c))
	}
	all := l.sortedMatches(tops)
	page.Total, all = len(all), all[min(l.q.Offset, len(all)):]
	for _, c := range all[:min(l.q.Limit, len(all))] {
		page.Rows = append(page.Rows, l.buildRow(c))
	}
	return page, nil
}

func (p *stateReader) countRestartsInLastHour() map[string]int {
	count, all, from := make(map[string]int), p.v.StoredRecords(), p.wallTime(max(p.now, p.v.Clock())).Add(-time.Hour).UnixMilli()
	for i := len(all) - 1; i >= 0 && all[i].Wall >= from; i-- {
		if d := all[i].Decision; d != nil && (d.Verdict == tree.VerdictRestart || d.Verdict == tree.VerdictMove) {
			count[d.Path]++
		}
	}
	return count
}

// sortedMatches returns the matching children at or below the given paths, in sort order. Most children
// have the weight 0, and need no sorting.
func (l *childList) sortedMatches(rootPaths []string) []core.Inspected {
	type weighed struct {
		child  core.Inspected
		weight float64
		place  int
	}
	var first []weighed
	var rest []core.Inspected
	for _, path := range rootPaths {
		t := l.v.Tree(tree.TreeName(path))
		top, _ := t.Find(path)
		for c := range top.All() {
			if !l.matchesQuery(t, c) {
				continue
			}
			if w := l.sortWeight(c); w > 0 {
				first = append(first, weighed{c, w, len(first)})
			} else {
				rest = append(rest, c)
			}
		}
	}
	slices.SortFunc(first, func(a, b weighed) int { return cmp.Or(cmp.Compare(b.weight, a.weight), a.place-b.place) })
	all := make([]core.Inspected, len(first))
	for i := range first {
		all[i] = first[i].child
	}
	return append(all, rest...)
}

func (l *childList) matchesQuery(t *core.Tree, c core.Inspected) bool {
	if c.Worker() == l.q.Supervisors || l.q.Node != "" && l.v.Where()[c.Path()] != l.q.Node {
		return false
	}
	if len(l.words) == 0 {
		return true
	}
	st := tree.Status{Phase: c.Phase(), Node: c.Node()}
	if st.Phase != tree.PhaseRunning {
		st, _ = t.Child(c.Path())
	}
	state := string(st.Phase)
	if sleep := l.usage[st.Node].Sleep; len(sleep) > 0 && st.Phase == tree.PhaseRunning {
		if full, _ := t.Child(c.Path()); nodereport.FindSleep(sleep, c.Path(), uint64(full.Epoch)).IsAsleep() {
			state = apitype.StatusAsleep
		}
	}
	path, node := strings.ToLower(c.Path()), strings.ToLower(l.names.nameOf(st.Node))
	return !slices.ContainsFunc(l.words, func(word string) bool {
		return !strings.Contains(path, word) && !strings.Contains(node, word) && !strings.Contains(state, word)
	})
}

func (l *childList) sortWeight(c core.Inspected) float64 {
	switch l.q.Sort {
	case "tree":
		return 0
	case "cpu":
		return l.subtreeTotals(c).cpu
	case "memory":
		return float64(l.subtreeTotals(c).memory)
	case "restarts":
		return float64(l.subtreeTotals(c).restarts)
	case "newest":
		return float64(l.subtreeTotals(c).changed)
	}
	switch severity := l.worst[c.Path()]; {
	case severity == view.Act, c.Phase() == tree.PhaseFailed:
		return 3
	case severity == view.Watch:
		return 2
	case c.Wanted() && c.Phase() != tree.PhaseRunning:
		return 1
	}
	return 0
}

type childTotals struct {
	running, wanted, restarts int
	cpu                       float64
	memory, limit             int64
	changed                   time.Duration
}

func (l *childList) subtreeTotals(c core.Inspected) (sum childTotals) {
	l.addToTotals(l.v.Tree(tree.TreeName(c.Path())), c, &sum)
	return sum
}

func (l *childList) addToTotals(t *core.Tree, c core.Inspected, sum *childTotals) {
	for i := range c.Len() {
		l.addToTotals(t, c.Child(i), sum)
	}
	sum.restarts, sum.changed = sum.restarts+l.restarts[c.Path()], max(sum.changed, c.Since())
	if c.Wanted() && !t.IsExtra(c) {
		sum.wanted++
	}
	if c.Phase() == tree.PhaseRunning && !t.IsExtra(c) {
		sum.running++
	}
	if c.Phase() != tree.PhaseRunning && c.Phase() != tree.PhaseStarting {
		return
	}
	all := l.usage[c.Node()].Children
	if i, ok := slices.BinarySearchFunc(all, c.Path(), func(u nodereport.ChildUsage, path string) int { return strings.Compare(u.Path, path) }); ok {
		sum.cpu, sum.memory, sum.limit = sum.cpu+all[i].CPU, sum.memory+all[i].Memory, all[i].MemoryLimit
	}
}

func (l *childList) buildRow(c core.Inspected) apitype.ChildRow {
	t, st, _ := l.findChild(c.Path())
	sum := l.subtreeTotals(c)
	row := apitype.ChildRow{Child: l.childStatus(st), Severity: l.worst[st.Path], Running: sum.running, Wanted: sum.wanted, CPU: sum.cpu, Memory: sum.memory, Restarts: sum.restarts}
	switch {
	case c.Worker():
		row.MemoryLimit = sum.limit
	case st.Path == t.Name():
		r, _ := t.Rollout()
		row.Rollout = r.Phase
	default:
		row.Pool = isScalable(l.v, t, st.Path)
	}
	return row
}
