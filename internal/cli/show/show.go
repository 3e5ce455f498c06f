package show

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/colors"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/view"
)

// Status prints the whole cluster: a summary line, its nodes and its trees.
func Status(w io.Writer, st apitype.Status, s Style) { StatusWith(w, st, view.Overview{}, s) }

// StatusWith is Status with the problems above the nodes, if they are known.
func StatusWith(w io.Writer, st apitype.Status, o view.Overview, s Style) {
	k, unlimited := st.Cluster, describeUnenforcedLimits(st.Trees)
	if o.Problems != nil && s.Person { // the list of problems already covers these
		k.Paced, k.Undecided, k.Lock, unlimited = "", "", "", nil
	}
	leader := cell{k.Leader, green}
	if k.Leader == "" {
		leader = cell{"none", red}
	}
	fmt.Fprintf(w, "%s %s  leader %s  term %d  index %d", s.colorize(bold, "cluster"), Clean(k.ID),
		s.colorize(leader.color, Clean(leader.text)), k.Term, k.Index)
	if k.Generation > 1 {
		fmt.Fprintf(w, "  generation %d", k.Generation)
	}
	if k.Paced != "" {
		fmt.Fprintf(w, "\n%s", s.colorize(yellow, Clean(k.Paced)))
	}
	if k.Upgrade != nil {
		fmt.Fprintf(w, "\n%s", s.colorize(yellow, Clean(describeUpgrade(k.Upgrade))))
	}
	if k.Undecided != "" {
		fmt.Fprintf(w, "\n%s", s.colorize(red, Clean(k.Undecided)))
	}
	if k.Lock == apitype.Locked {
		fmt.Fprintf(w, "\n%s", s.colorize(yellow, "LOCKED: children that need secrets cannot start; run `selfware-node unlock` and enter the recovery code"))
	}
	if alone := describeOnlyVoter(st.Nodes); alone != "" && k.Leader != "" && s.Person {
		fmt.Fprintf(w, "\n%s", s.colorize(yellow, Clean(alone)))
	}
	for _, line := range unlimited {
		fmt.Fprintf(w, "\n%s", s.colorize(yellow, Clean(line)))
	}
	fmt.Fprint(w, "\n\n")
	if o.Sentence != "" {
		Problems(w, o, ShownProblems, s)
		fmt.Fprintln(w)
	}
	Nodes(w, st.Nodes, s)
	if len(st.Trees) == 0 {
		fmt.Fprint(w, "\nno trees yet: deploy one with `selfware-node apply TREE.yaml`\n")
	}
	for _, t := range st.Trees {
		fmt.Fprintln(w)
		printTreeTable(w, t, showsFailedUpdate(o, t.Name), s)
	}
}

// Nodes prints a table of nodes.
func Nodes(w io.Writer, nodes []apitype.NodeStatus, s Style) {
	t := table{style: s, head: []string{"NODE", "STATUS", "ROLE", "CHILDREN", "ADDRESS", "API", "LABELS", "NOTE"}}
	for _, n := range nodes {
		role := "-"
		switch {
		case n.Leader:
			role = "leader"
		case n.Voter:
			role = "voter"
		case n.Worker:
			role = "worker"
		case n.Copy != nil:
			role = "copy"
		case n.Status != apitype.NodeLeft:
			role = "member"
		}
		t.addRow(textCell(n.Name), statusCell(n.Status), textCell(role), numberCell(n.Children), cellOrDash(n.Address), cellOrDash(n.API), textCell(formatLabels(n.Labels)), textCell(s.describeNode(n)))
	}
	t.print(w, "")
}

// describeNode describes the pause of a node, and everything else worth mentioning.
func (s Style) describeNode(n apitype.NodeStatus) string {
	why := textutil.JoinClauses(n.Reason, textutil.Shorten(n.Replica, maxReplicaDiffLength))
	if n.Upgrade != "" {
		why = textutil.JoinClauses(n.Upgrade, why)
	}
	if n.Untrusted && n.Status != apitype.NodeLeft {
		why = textutil.JoinClauses(why, "not trusted")
	}
	if n.Paused == nil {
		return why
	}
	line := describePause(n.Paused)
	if until := n.Paused.Until; until != nil {
		line += " (for another " + formatShortDuration(max(0, until.Sub(s.Now))) + ")"
	}
	return textutil.JoinClauses(line, why)
}

// maxBlockersNamed is how many nodes are named in the line about an upgrade.
const maxBlockersNamed = 3

// describeUpgrade describes when the cluster moves to its next level, or which nodes prevent it.
func describeUpgrade(u *apitype.Upgrade) string {
	waits, until := u.Blocked, ""
	if len(waits) == 0 {
		waits, until = u.Held, "; run `selfware-node upgrade --finish` to stop waiting"
	}
	if len(waits) == 0 {
		return fmt.Sprintf("upgrade: the cluster moves to level %d in %s, or now with `selfware-node upgrade --finish`; until then you can downgrade nodes", u.Level, u.In)
	}
	var names []string
	for _, b := range waits[:min(len(waits), maxBlockersNamed)] {
		names = append(names, b.Node+" "+b.Why)
	}
	if more := len(waits) - maxBlockersNamed; more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return fmt.Sprintf("upgrade: the cluster cannot move to level %d yet: %s%s", u.Level, strings.Join(names, "; "), until)
}

// maxReplicaDiffLength limits the description of a replica's differences in a table. With --json it is
// complete.
const maxReplicaDiffLength = 200

func formatLabels(m map[string]string) string {
	var parts []string
	for _, k := range slices.Sorted(maps.Keys(m)) {
		parts = append(parts, k+"="+m[k])
	}
	return strings.Join(parts, ",")
}

// printTreeTable prints a tree with its workers, and why they do not run. It prints the output of a
// failed update once, or not at all if outputShown is true.
func printTreeTable(w io.Writer, tr apitype.TreeStatus, outputShown bool, s Style) {
	summary := describeRunningCount(tr.Children)
	if tr.Revision > 1 {
		summary += fmt.Sprint("  revision ", tr.Revision)
	}
	fmt.Fprintf(w, "%s %s  %s  %s\n", s.colorize(bold, "tree"), Clean(tr.Name), s.colorize(colorOf(tr.Status), string(tr.Status)), summary)
	quote := ""
	if tr.Rollout != nil {
		r := *tr.Rollout
		reason, output := splitQuotedOutput(r.Why)
		r.Why, quote = colors.RemoveFromReason(reason), strings.TrimPrefix(r.Why, reason)
		fmt.Fprintln(w, "  "+describeRollout(&r, s))
		if !outputShown {
			for _, line := range output {
				fmt.Fprintln(w, "    "+s.colorize(dim, "output:"), Clean(colors.Remove(line)))
			}
		}
	}
	printWaitsFor(w, "  ", tr.WaitsFor)
	if tr.Paused != nil {
		fmt.Fprintln(w, "  "+s.colorize(yellow, Clean(describePause(tr.Paused))))
	}
	t := table{style: s, head: []string{"CHILD", "STATUS", "NODE", "PID", "RESTARTS", "MOVES", "SINCE", "WHY"}}
	if s.Person {
		t.head[4] = "TOTAL RESTARTS"
	}
	const revisionColumn = 3
	hasRevisionColumn := s.Person && tr.Revision > 1 // scripts rely on the positions of the columns
	if hasRevisionColumn {
		t.head = slices.Insert(t.head, revisionColumn, "REVISION")
	}
	for _, ch := range tr.Children {
		if ch.Supervisor {
			continue
		}
		ch.Reason = strings.Replace(ch.Reason, quote, "", 1)
		status, since := ch.ShownStatus()
		row := []cell{textCell(ch.Path), statusCell(status), cellOrDash(ch.Node), numberCellOrDash(ch.PID), numberCell(ch.Restarts), numberCell(ch.Moves), textCell(s.formatAge(since))}
		note := textutil.JoinClauses(describeRestartsUsed(ch), describeChildState(ch))
		if hasRevisionColumn {
			row = slices.Insert(row, revisionColumn, numberCellOrDash(ch.Revision))
		} else {
			note = textutil.JoinClauses(note, describeRevision(tr, ch))
		}
		t.addRow(append(row, textCell(textutil.JoinClauses(note, describeImage(ch))))...)
	}
	if len(t.rows) > 0 {
		t.print(w, "  ")
	}
}

// describeRestartsUsed says how much of its restart limit a running child has used, or returns "" if
// none. For a child that is not running, the reason already says this.
func describeRestartsUsed(ch apitype.ChildStatus) string {
	if ch.Budget.Used == 0 || ch.Status != tree.PhaseRunning {
		return ""
	}
	return "restarts: " + formatRestartLimit(ch.Budget)
}

// printWaitsFor prints what a tree, or a child in it, waits for in other trees.
func printWaitsFor(w io.Writer, indent string, all []apitype.Awaited) {
	for _, a := range all {
		fmt.Fprintf(w, "%swaits for %s: %s\n", indent, Clean(a.Path), Clean(a.Why))
	}
}

// describeChildState explains a state that is not simply healthy.
func describeChildState(ch apitype.ChildStatus) string {
	ch.Says, ch.Reason = reportWithReadiness(ch), colors.RemoveFromReason(ch.Reason)
	switch {
	case ch.Extra && ch.Status == tree.PhaseRunning:
		return textutil.JoinClauses(DescribeExtra(ch), describeChildReport(ch.Says))
	case ch.Extra:
		return textutil.JoinClauses(DescribeExtra(ch), ch.Reason, describeChildReport(ch.Says))
	case ch.Job != nil:
		return describeJob(ch)
	case ch.Paused != nil && ch.Status == tree.PhaseRunning && ch.Turn == tree.TurnWaits:
		return textutil.JoinClauses(describePause(ch.Paused)+"; will be updated when it is resumed", describeChildReport(ch.Says))
	case ch.Paused != nil && ch.Status == tree.PhaseRunning:
		return textutil.JoinClauses(describePause(ch.Paused), describeChildReport(ch.Says))
	case ch.Status == tree.PhaseRunning:
		return textutil.JoinClauses(describeUpdateTurn(ch), describePlannedWait(ch), describeChildReport(ch.Says), DescribeWakes(ch), describePortAddresses(ch))
	case ch.Status == apitype.PhaseUnknown:
		return textutil.JoinClauses(ch.Reason, describeUpdateTurn(ch), describePlannedWait(ch), describeChildReport(ch.Says))
	}
	return textutil.JoinClauses(ch.Reason, describeChildReport(ch.Says))
}

// DescribeExtra says which kind of extra instance a worker is. It returns "" for other workers.
func DescribeExtra(ch apitype.ChildStatus) string {
	switch {
	case ch.StandIn:
		return "stand-in"
	case ch.Extra:
		return "extra instance"
	}
	return ""
}

// DescribeWakes says how often a worker was woken in its current run. It returns "" if it never was.
func DescribeWakes(ch apitype.ChildStatus) string {
	if ch.Wakes == 0 {
		return ""
	}
	return textutil.Count(ch.Wakes, "wake", "wakes")
}

// describePlannedWait says why the planned restart or move of a worker has not begun, or returns "".
func describePlannedWait(ch apitype.ChildStatus) string {
	if ch.Planned == "" || ch.WaitsFor == "" {
		return ""
	}
	return "its restart or move waits: " + ch.WaitsFor
}

// reportWithReadiness returns what a child reports, or nil. If its node has not said that the child is not
// ready, the result has the readiness from the cluster's state.
func reportWithReadiness(ch apitype.ChildStatus) *apitype.Says {
	if ch.NotReady == "" {
		return ch.Says
	}
	says := *cmp.Or(ch.Says, &apitype.Says{})
	says.NotReady = cmp.Or(says.NotReady, ch.NotReady)
	return &says
}

// describeChildReport returns what a child reports about itself, and its health if it is not healthy.
func describeChildReport(s *apitype.Says) string {
	if s == nil {
		return ""
	}
	text := ""
	if s.Health != "" && s.Health != apitype.ChildHealthy {
		health := *s
		if s.Reason != "" && strings.HasSuffix(s.NotReady, s.Reason) {
			health.Reason = "" // it follows below
		}
		text = describeHealth(&health)
	}
	text = textutil.JoinClauses(text, s.Waiting, s.Hooks)
	if s.NotReady != "" {
		text = textutil.JoinClauses(text, "not ready: "+s.NotReady)
	}
	if s.NotEnforced != "" {
		text = textutil.JoinClauses(text, "limits not enforced: "+s.NotEnforced)
	}
	if s.Status != "" {
		text = textutil.JoinClauses(text, "says: "+colors.RemoveBlanked(s.Status))
	}
	return text
}

// describeHealth returns the result of a child's liveness check.
func describeHealth(s *apitype.Says) string {
	text := string(s.Health)
	if s.Severity != "" {
		text += " (" + string(s.Severity) + ")"
	}
	if s.Reason != "" {
		text += ": " + s.Reason
	}
	return text
}

// describePause describes a pause in one line.
func describePause(p *apitype.Paused) string {
	line := p.Path + " is paused"
	if p.Node != "" {
		line = "node " + p.Node + " is paused"
	}
	if p.By != "" {
		line += " by " + p.By
	}
	if p.Why != "" {
		line += ": " + p.Why
	}
	return line
}

// describeChildInTree returns the note for a child in the output of Tree, which also says whether the
// child is exclusive.
func describeChildInTree(ch apitype.ChildStatus) string {
	switch text := textutil.JoinClauses(describeRestartsUsed(ch), describeChildState(ch)); {
	case !ch.Exclusive:
		return text
	case text != "":
		return "exclusive; " + text
	}
	return "exclusive"
}

// Trees prints supervision trees, indented, with strategies and statuses.
func Trees(w io.Writer, trees []apitype.TreeStatus, s Style) {
	if len(trees) == 0 {
		fmt.Fprintln(w, "no trees yet: deploy one with `selfware-node apply TREE.yaml`")
	}
	for i, tr := range trees {
		if i > 0 {
			fmt.Fprintln(w)
		}
		Tree(w, tr, s)
	}
}

// Tree prints one supervision tree. Children come after their parents, in start
// order.
func Tree(w io.Writer, tr apitype.TreeStatus, s Style) {
	t := table{style: s, head: []string{"", "", "", "", ""}}
	root := []cell{{Clean(tr.Name), bold}, statusCell(tr.Status), textCell(""), textCell(""), textCell("")}
	children := tr.Children
	if len(children) > 0 && children[0].Path == tr.Name {
		root[2] = textCell(children[0].Strategy)
		children = children[1:]
	}
	if tr.Revision > 1 {
		root[4] = textCell(fmt.Sprint("revision ", tr.Revision))
	}
	t.rows = append(t.rows, root)
	for i, ch := range children {
		name := ch.Path[strings.LastIndex(ch.Path, "/")+1:]
		what := textCell(ch.Strategy)
		if !ch.Supervisor {
			what = textCell(strings.TrimSpace(formatNodeAndPID(ch)))
		}
		note := textutil.JoinClauses(describeRevision(tr, ch), describeChildInTree(ch))
		note = textutil.JoinClauses(note, describeImage(ch))
		status, _ := ch.ShownStatus()
		t.rows = append(t.rows, []cell{textCell(drawTreeBranch(children, i) + name), statusCell(status), what, textCell(formatRestartsAndMoves(ch)), textCell(note)})
	}
	widths := make([]int, 5)
	for _, row := range t.rows {
		for i := range row {
			row[i].text = Clean(row[i].text)
			widths[i] = max(widths[i], len([]rune(row[i].text)))
		}
	}
	for _, row := range t.rows {
		t.printRow(w, "", row, widths)
	}
	if tr.Rollout != nil {
		fmt.Fprintln(w, describeRollout(tr.Rollout, s))
	}
	if len(tr.After) > 0 {
		fmt.Fprintln(w, "starts after "+Clean(strings.Join(tr.After, ", ")))
	}
	printWaitsFor(w, "", tr.WaitsFor)
}

func formatNodeAndPID(ch apitype.ChildStatus) string {
	switch {
	case ch.Node == "":
		return ""
	case ch.PID == 0:
		return "on " + ch.Node
	}
	return fmt.Sprintf("on %s pid %d", ch.Node, ch.PID)
}

func formatRestartsAndMoves(ch apitype.ChildStatus) string {
	var parts []string
	if ch.Restarts > 0 {
		parts = append(parts, textutil.Count(ch.Restarts, "restart", "restarts"))
	}
	if ch.Moves > 0 {
		parts = append(parts, textutil.Count(ch.Moves, "move", "moves"))
	}
	return strings.Join(parts, ", ")
}

// drawTreeBranch draws the lines in front of the child at index i, one level for each part of its path.
func drawTreeBranch(children []apitype.ChildStatus, i int) string {
	parts := strings.Split(children[i].Path, "/")
	var b strings.Builder
	for depth := 2; depth <= len(parts); depth++ {
		last := !hasLaterSibling(children[i+1:], strings.Join(parts[:depth-1], "/"), strings.Join(parts[:depth], "/"))
		switch own := depth == len(parts); {
		case own && last:
			b.WriteString("└─ ")
		case own:
			b.WriteString("├─ ")
		case last:
			b.WriteString("   ")
		default:
			b.WriteString("│  ")
		}
	}
	return b.String()
}

// hasLaterSibling reports whether parent has another child in rest, after the child at path.
func hasLaterSibling(rest []apitype.ChildStatus, parent, path string) bool {
	for _, ch := range rest {
		if !strings.HasPrefix(ch.Path, parent+"/") {
			return false
		}
		if ch.Path != path && !strings.HasPrefix(ch.Path, path+"/") {
			return true
		}
	}
	return false
}

// Plan prints what an apply would change.
func Plan(w io.Writer, p apitype.Plan, s Style) { PlanWithFiles(w, p, nil, s) }

// PlanWithFiles is like Plan, and also prints what would be uploaded.
func PlanWithFiles(w io.Writer, p apitype.Plan, files []upload.Preview, s Style) {
	switch {
	case len(p.Changes) == 0:
		fmt.Fprintf(w, "tree %s: no changes\n", Clean(p.Tree))
		printUploads(w, files, s)
		printPlanNotes(w, p)
		return
	case p.New:
		fmt.Fprintf(w, "tree %s is new\n", Clean(p.Tree))
	default:
		fmt.Fprintf(w, "tree %s: %s\n", Clean(p.Tree), textutil.Count(len(p.Changes), "change", "changes"))
	}
	for _, ch := range p.Changes {
		color := map[string]string{"add": green, "remove": red, "change": yellow, "reorder": yellow}[ch.Kind]
		for i, line := range strings.Split(strings.TrimRight(ch.String(), "\n"), "\n") {
			if i > 0 {
				color = plain
			}
			fmt.Fprintf(w, "  %s\n", s.colorize(color, Clean(line)))
		}
	}
	printUploads(w, files, s)
	printPlanNotes(w, p)
	if p.Tag != "" {
		fmt.Fprintf(w, "to apply only if the tree has not changed since this plan: apply --if-match %s\n", Clean(p.Tag))
	}
}

func printPlanNotes(w io.Writer, p apitype.Plan) {
	for _, n := range p.Notes {
		fmt.Fprintf(w, "  %s\n", Clean(n))
	}
}

// Peers prints the servers of raft's configuration.
func Peers(w io.Writer, peers []apitype.Peer, s Style) {
	t := table{style: s, head: []string{"NODE", "ID", "ADDRESS", "ROLE"}}
	for _, p := range peers {
		role := textCell("observer")
		switch {
		case p.Leader:
			role = cell{"leader", green}
		case p.Voter:
			role = textCell("voter")
		}
		t.addRow(cellOrDash(p.Name), textCell(p.ID), textCell(p.Address), role)
	}
	t.print(w, "")
}

// describeUnenforcedLimits returns a line for each node on which children run without the limits that
// they requested.
func describeUnenforcedLimits(trees []apitype.TreeStatus) (lines []string) {
	count := make(map[string]int)
	for _, t := range trees {
		for _, ch := range t.Children {
			if ch.Says != nil && ch.Says.NotEnforced != "" {
				count[ch.Node]++
			}
		}
	}
	for _, node := range slices.Sorted(maps.Keys(count)) {
		lines = append(lines, "the resource limits of "+textutil.Count(count[node], "child", "children")+" are not enforced on "+node)
	}
	return lines
}
