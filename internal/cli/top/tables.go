package top

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// drawTable draws a divider, the column headings and the visible rows.
func (m *model) drawTable() []line {
	s, skip, room := m.currentScreen(), len(m.listedProblems()), m.tableHeight()
	if m.once {
		room = onceRows
	}
	what, names := "children", "CHILD STATE REV NODE CPU MEMORY RESTARTS PER-HOUR SINCE WHY"
	switch s.kind {
	case treesTab:
		what, names = "trees and supervisors", "SUPERVISOR STATE UP CPU MEMORY RESTARTS PER-HOUR UPDATE"
	case nodesTab:
		what, names = "nodes", "NODE STATE ROLE CHILDREN CPU MEMORY STALLED DISK WHY"
	case timeTab:
		what, names = "events", "TIME WHAT"
	}
	grid, selected := []line{{severitySymbol("")}}, -1
	for name := range strings.FieldsSeq(names) {
		grid[0] = append(grid[0], span{name, bold})
	}
	rows, total := m.loadedRows()
	for _, r := range rows {
		if at := r.index - skip - s.top; at >= 0 && at < room {
			if r.index == s.cursor && !m.once {
				selected = len(grid)
			}
			grid = append(grid, r.cells())
		}
	}
	total -= skip
	if total == 0 {
		return []line{m.drawDivider("no " + what)}
	}
	lines := []line{m.drawDivider(fmt.Sprintf("%s %d to %d of %d, by %s", what, s.top+1, min(total, s.top+room), total, cmp.Or(s.sortOrder(), "newest")))}
	for i, l := range alignColumns(grid, m.width-1) {
		lines = append(lines, withCursorColumn(l, i == selected))
	}
	return lines
}

// alignColumns pads the cells of a table to fit into room columns. Each row has a symbol, a name,
// figures and a remark. If the table is too wide, the remark is dropped first. Then the name is cut to a
// third of the line, the gaps get narrower, and then the last figures are dropped.
func alignColumns(grid []line, room int) []line {
	gap, last := 2, len(grid[0])-1
	widths := fitColumns(grid, room, gap)
	if len(widths) < last {
		gap = 1
		widths = fitColumns(grid, room, gap)
		widths = widths[:min(len(widths), last)]
	}
	shown := len(widths)
	for k, cells := range grid {
		for i := 1; i < min(shown, last); i++ {
			cells[i].text = truncateLeft(cells[i].text, widths[i]-gap)
			if i < shown-1 {
				cells[i].text += strings.Repeat(" ", max(0, widths[i]-textWidth(cells[i].text)))
			}
		}
		grid[k] = cells[:shown]
	}
	return grid
}

// fitColumns returns the widths of the columns that fit into room, each including its gap.
func fitColumns(grid []line, room, gap int) []int {
	const leastRemark, longestFigure = 8, 16
	last := len(grid[0]) - 1
	widths, used := make([]int, last+1), 0
	for i := range last {
		for _, cells := range grid {
			widths[i] = max(widths[i], textWidth(cells[i].text)+gap*min(i, 1))
		}
		if i > 1 {
			widths[i] = min(widths[i], longestFigure+gap)
		}
		used += widths[i]
	}
	widths[1], widths[last] = min(widths[1], max(room/3, widths[1]+room+gap-used)), leastRemark
	shown := 0
	for left := room + gap; shown <= last && widths[shown] <= left; shown++ {
		left -= widths[shown]
	}
	return widths[:shown]
}

// rowCells returns the cells of a table row, with a dash for each unknown figure.
func rowCells(s view.Severity, name string, state span, figures line, remark string) line {
	l := line{severitySymbol(s), {name, plain}, state}
	for _, figure := range figures {
		l = append(l, span{cmp.Or(figure.text, "-"), figure.style})
	}
	return append(l, span{remark, dim})
}

// stateCell shows a state in the color of its problem, or in green if it is healthy. Data that may be out of date is
// never green.
func (m *model) stateCell(state string, s view.Severity, healthy bool) span {
	if healthy && s != view.Act && s != view.Watch && m.connectionError == "" && !m.isLeaderless() {
		return span{state, green}
	}
	return span{state, severitySymbol(s).style}
}

func (m *model) childCells(r *apitype.ChildRow) line {
	c, remark := &r.Child, ""
	healthy := c.Status == tree.PhaseRunning && c.NotReady == "" && r.Running >= r.Wanted
	status, since := c.ShownStatus()
	state := m.stateCell(status, r.Severity, healthy)
	figures := line{{text: c.Node}, {}, {}, restartsCell(c.Budget), {text: fmt.Sprint(r.Restarts)}}
	if r.Memory > 0 {
		figures[1].text, figures[2].text = fmt.Sprintf("%.2f", r.CPU), formatMemory(r.Memory, r.MemoryLimit)
	}
	switch {
	case c.Supervisor:
		figures[0].text = fmt.Sprint(r.Running, "/", r.Wanted)
		return rowCells(r.Severity, c.Path, state, figures, m.updateState(r))
	case c.Status != tree.PhaseRunning:
		remark = strings.TrimPrefix(c.Reason, c.Path+" ")
	case c.Paused != nil:
		remark = "paused by " + c.Paused.By
	case c.NotReady != "":
		remark = "not ready: " + c.NotReady
	}
	remark = textutil.JoinClauses(show.DescribeExtra(*c), remark, show.DescribeWakes(*c))
	if c.Turn == tree.TurnTries {
		remark = textutil.JoinClauses(remark, "being updated")
	}
	figures = slices.Concat(line{revisionCell(c)}, figures, line{{text: m.formatAge(since)}})
	return rowCells(r.Severity, c.Path, state, figures, remark)
}

// restartsCell shows how many restarts of a restart limit are used.
func restartsCell(b tree.Budget) span {
	text := fmt.Sprint(b.Used, "/", b.Max)
	switch {
	case b.Used == 0 && b.Max == 0:
		return span{}
	case b.Used == 0:
		return span{text, plain}
	case b.Used < b.Max:
		return span{text, yellow}
	}
	return span{text, red}
}

func formatMemory(used, limit int64) string {
	unit, name, digits := float64(1<<20), "M", 0
	if max(used, limit) >= 4<<30 {
		unit, name, digits = 1<<30, "G", 1
	} else if max(used, limit) < 10<<20 {
		digits = 1
	}
	if limit > 0 {
		name = fmt.Sprintf("/%.*f%s", digits, float64(limit)/unit, name)
	}
	return fmt.Sprintf("%.*f%s", digits, float64(used)/unit, name)
}

func (m *model) eventCells(e *apitype.Event) line {
	var s view.Severity
	switch d := e.Decision; {
	case d == nil:
		s = view.Note
	case d.Verdict == tree.VerdictFail || d.Verdict == tree.VerdictEscalate:
		s = view.Act
	case d.After.Used > d.Before.Used:
		s = view.Watch
	}
	return line{severitySymbol(s), {m.formatTime(e.At), dim}, {e.Sentence, plain}}
}

type nodeRow struct {
	apitype.NodeStatus
	usage    apitype.NodeUsage
	severity view.Severity
}

// sortedNodeRows returns the rows of the nodes tab, filtered and sorted.
func (m *model) sortedNodeRows() (list []*nodeRow) {
	s := m.currentScreen()
	for _, n := range s.nodeList {
		if matchesFilter(s.filter, n.Name, string(n.Status), nodeRole(n)) {
			list = append(list, m.newNodeRow(n))
		}
	}
	slices.SortStableFunc(list, func(a, b *nodeRow) int { return cmp.Compare(b.sortKey(s.sortOrder()), a.sortKey(s.sortOrder())) })
	return list
}

func (m *model) newNodeRow(n apitype.NodeStatus) *nodeRow {
	r, all := &nodeRow{NodeStatus: n}, m.currentScreen().usage
	if i := slices.IndexFunc(all, func(u apitype.NodeUsage) bool { return u.ID == n.ID }); i >= 0 {
		r.usage = all[i]
	}
	if i := slices.IndexFunc(m.overview.Problems, subject{node: n.Name}.hasProblem); i >= 0 {
		r.severity = m.overview.Problems[i].Severity
	} else if n.Status == apitype.NodeLost || n.Status == apitype.NodeSuspect {
		r.severity = view.Watch
	}
	return r
}

func (n *nodeRow) sortKey(order string) float64 {
	switch order {
	case "worst":
		return float64(slices.Index([]view.Severity{view.Note, view.Watch, view.Act}, n.severity))
	case "cpu":
		return n.usage.Machine.CPU
	case "memory":
		return float64(n.usage.Machine.Memory)
	case "children":
		return float64(n.Children)
	}
	return 0
}

func nodeRole(n apitype.NodeStatus) string {
	switch {
	case n.Leader:
		return "leader"
	case n.Voter:
		return "voter"
	case n.Worker:
		return "worker"
	}
	return "member"
}

func (m *model) nodeCells(n *nodeRow) line {
	u, figures := n.usage.Machine, line{{text: nodeRole(n.NodeStatus)}, {text: fmt.Sprint(n.Children)}, {}, {}, {}, {}}
	if u.Cores > 0 {
		figures[2].text = fmt.Sprintf("%.1f/%d", u.CPU, u.Cores)
		figures[3].text = formatMemory(u.Memory, u.MemoryTotal)
		figures[4].text = fmt.Sprintf("%.0f %%", 100*u.Pressure)
	}
	if u.DiskWrites > 0 {
		figures[5].text = fmt.Sprintf("%.0f ms", 1000*u.DiskP99)
	}
	return rowCells(n.severity, n.Name, m.stateCell(string(n.Status), n.severity, n.Status == apitype.NodeAlive), figures, n.Reason)
}

// findNode returns the node with a name. It prefers a current member to a node of the same name that has
// left.
func (s *screen) findNode(name string) (found apitype.NodeStatus) {
	for _, n := range s.nodeList {
		if n.Name == name && (found.Name == "" || n.Status != apitype.NodeLeft) {
			found = n
		}
	}
	return found
}

func (m *model) describeNode() string {
	n := m.currentScreen().findNode(m.currentScreen().node)
	if n.Name == "" {
		return ""
	}
	facts := []string{n.Name + ": " + string(n.Status), nodeRole(n), "at " + n.Address, "version " + n.Version}
	for _, name := range slices.Sorted(maps.Keys(n.Labels)) {
		facts = append(facts, name+"="+n.Labels[name])
	}
	if n.Paused != nil {
		facts = append(facts, strings.TrimSuffix("paused by "+n.Paused.By+": "+n.Paused.Why, ": "))
	}
	return escapeInvisible(strings.Join(facts, ", ")) + "\n" + escapeInvisible(n.Reason)
}
