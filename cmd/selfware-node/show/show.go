package show

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/view"
)

// Status prints the whole cluster: a line for itself, its nodes, its trees.
func Status(w io.Writer, st api.Status, s Style) { StatusWith(w, st, view.Overview{}, s) }

// StatusWith is Status with the problems above the nodes, if they are known.
func StatusWith(w io.Writer, st api.Status, o view.Overview, s Style) {
	k, unlimited := st.Cluster, unenforced(st.Trees)
	if o.Problems != nil && s.Person { // the list says all this
		k.Paced, k.Undecided, k.Lock, unlimited = "", "", "", nil
	}
	leader := cell{k.Leader, green}
	if k.Leader == "" {
		leader = cell{"none", red}
	}
	fmt.Fprintf(w, "%s %s  leader %s  term %d  index %d", s.paint(bold, "cluster"), Clean(k.ID),
		s.paint(leader.color, Clean(leader.text)), k.Term, k.Index)
	if k.Generation > 1 {
		fmt.Fprintf(w, "  generation %d", k.Generation)
	}
	if k.Paced != "" {
		fmt.Fprintf(w, "\n%s", s.paint(yellow, Clean(k.Paced)))
	}
	if k.Upgrade != nil {
		fmt.Fprintf(w, "\n%s", s.paint(yellow, Clean(upgradeLine(k.Upgrade))))
	}
	if k.Undecided != "" {
		fmt.Fprintf(w, "\n%s", s.paint(red, Clean(k.Undecided)))
	}
	if k.Open && s.Person {
		fmt.Fprintf(w, "\n%s", s.paint(yellow, "OPEN: whoever reaches the API may run programs on every node; `selfware-node secure` closes it"))
	}
	if k.Lock == api.Locked {
		fmt.Fprintf(w, "\n%s", s.paint(yellow, "LOCKED: children that need secrets wait; `selfware-node unlock` asks for the recovery code"))
	}
	if alone := onlyVoter(st.Nodes); alone != "" && k.Leader != "" && s.Person {
		fmt.Fprintf(w, "\n%s", s.paint(yellow, Clean(alone)))
	}
	for _, line := range unlimited {
		fmt.Fprintf(w, "\n%s", s.paint(yellow, Clean(line)))
	}
	fmt.Fprint(w, "\n\n")
	if o.Sentence != "" {
		Problems(w, o, ShownProblems, s)
		fmt.Fprintln(w)
	}
	Nodes(w, st.Nodes, s)
	if len(st.Trees) == 0 {
		fmt.Fprint(w, "\nno trees yet: `selfware-node apply TREE.yaml` adds one\n")
	}
	for _, t := range st.Trees {
		fmt.Fprintln(w)
		treeTable(w, t, s)
	}
}

// Nodes prints a table of nodes.
func Nodes(w io.Writer, nodes []api.NodeStatus, s Style) {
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
		}
		t.add(c(n.Name), status(n.Status), c(role), num(n.Children), orDash(n.Address), orDash(n.API), c(labels(n.Labels)), c(s.nodeNote(n)))
	}
	t.print(w, "")
}

// nodeNote describes the pause of a node, and everything else worth mentioning.
func (s Style) nodeNote(n api.NodeStatus) string {
	why := joined(n.Reason, cut(n.Replica, maxReplica))
	if n.Upgrade != "" {
		why = joined(n.Upgrade, why)
	}
	if n.Paused == nil {
		return why
	}
	line := pausedLine(n.Paused)
	if until := n.Paused.Until; until != nil {
		line += " (for another " + short(max(0, until.Sub(s.Now))) + ")"
	}
	return joined(line, why)
}

// shownBlockers is how many nodes the line about an upgrade names.
const shownBlockers = 3

// upgradeLine describes when the cluster moves to its next level, or which nodes prevent it.
func upgradeLine(u *api.Upgrade) string {
	waits, until := u.Blocked, ""
	if len(waits) == 0 {
		waits, until = u.Held, "; `selfware-node upgrade --finish` ends the wait"
	}
	if len(waits) == 0 {
		return fmt.Sprintf("upgrade: the cluster moves to level %d in %s, or now with `selfware-node upgrade --finish`; until then nodes can go back", u.Level, u.In)
	}
	var names []string
	for _, b := range waits[:min(len(waits), shownBlockers)] {
		names = append(names, b.Node+" "+b.Why)
	}
	if more := len(waits) - shownBlockers; more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return fmt.Sprintf("upgrade: level %d waits: %s%s", u.Level, strings.Join(names, "; "), until)
}

// maxReplica limits the description of a replica's differences in a table; --json has all of
// it.
const maxReplica = 200

func cut(text string, limit int) string {
	if r := []rune(text); len(r) > limit {
		return string(r[:limit-1]) + "…"
	}
	return text
}

func labels(m map[string]string) string {
	var parts []string
	for _, k := range slices.Sorted(maps.Keys(m)) {
		parts = append(parts, k+"="+m[k])
	}
	return strings.Join(parts, ",")
}

// treeTable prints a tree with its workers, and why they do not run.
func treeTable(w io.Writer, tr api.TreeStatus, s Style) {
	fmt.Fprintf(w, "%s %s  %s  %s\n", s.paint(bold, "tree"), Clean(tr.Name), s.paint(colorOf(tr.Status), tr.Status), headcount(tr.Children))
	if tr.Rollout != nil {
		fmt.Fprintln(w, "  "+rolloutLine(tr.Rollout, s))
	}
	awaited(w, "  ", tr.WaitsFor)
	if tr.Paused != nil {
		fmt.Fprintln(w, "  "+s.paint(yellow, Clean(pausedLine(tr.Paused))))
	}
	t := table{style: s, head: []string{"CHILD", "STATUS", "NODE", "PID", "RESTARTS", "MOVES", "SINCE", "WHY"}}
	if s.Person {
		t.head[4] = "RESTARTS EVER"
	}
	for _, ch := range tr.Children {
		if ch.Supervisor {
			continue
		}
		t.add(c(ch.Path), status(ch.Status), orDash(ch.Node), pid(ch.PID), num(ch.Restarts), num(ch.Moves), c(s.age(ch.Since)), c(joined(used(ch), note(ch))))
	}
	if len(t.rows) > 0 {
		t.print(w, "  ")
	}
}

// used describes the restart window of a running child, if that is not empty. The reason of any other has it.
func used(ch api.ChildStatus) string {
	if ch.Budget.Used == 0 || ch.Status != "running" {
		return ""
	}
	return "budget " + budget(ch.Budget) + " used"
}

// awaited prints what a tree, or a child in it, waits for in other trees.
func awaited(w io.Writer, indent string, all []api.Awaited) {
	for _, a := range all {
		fmt.Fprintf(w, "%swaits for %s: %s\n", indent, Clean(a.Path), Clean(a.Why))
	}
}

// note explains a state that is not simply healthy.
func note(ch api.ChildStatus) string {
	switch {
	case ch.Job != nil:
		return jobNote(ch)
	case ch.Paused != nil && ch.Status == "running" && ch.Turn == "waits":
		return joined(pausedLine(ch.Paused)+"; keeps its former spec until the resume", said(ch.Says))
	case ch.Paused != nil && ch.Status == "running":
		return joined(pausedLine(ch.Paused), said(ch.Says))
	case ch.Status == "running":
		return joined(joined(turn(ch), said(ch.Says)), reachedAt(ch))
	}
	return joined(ch.Reason, said(ch.Says))
}

// said returns what a child reports, and its health if it is not healthy.
func said(s *api.Says) string {
	if s == nil {
		return ""
	}
	text := ""
	if s.Health != "" && s.Health != "Healthy" {
		text = health(s)
	}
	text = joined(text, s.Hooks)
	if s.NotReady != "" {
		text = joined(text, "not ready: "+s.NotReady)
	}
	if s.NotEnforced != "" {
		text = joined(text, "limits not enforced: "+s.NotEnforced)
	}
	if s.Status != "" {
		text = joined(text, "says: "+s.Status)
	}
	return text
}

// health returns the result of a child's liveness check.
func health(s *api.Says) string {
	text := s.Health
	if s.Severity != "" {
		text += " (" + s.Severity + ")"
	}
	if s.Reason != "" {
		text += ": " + s.Reason
	}
	return text
}

// joined joins two notes with a semicolon, unless one is empty.
func joined(a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + "; " + b
}

// pausedLine describes a pause in one line.
func pausedLine(p *api.Paused) string {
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

// remark returns the note of a child in a tree, and whether it is exclusive.
func remark(ch api.ChildStatus) string {
	switch text := joined(used(ch), note(ch)); {
	case !ch.Exclusive:
		return text
	case text != "":
		return "exclusive; " + text
	}
	return "exclusive"
}

// Trees prints supervision trees, indented, with strategies and statuses.
func Trees(w io.Writer, trees []api.TreeStatus, s Style) {
	if len(trees) == 0 {
		fmt.Fprintln(w, "no trees yet: `selfware-node apply TREE.yaml` adds one")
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
func Tree(w io.Writer, tr api.TreeStatus, s Style) {
	t := table{style: s, head: []string{"", "", "", "", ""}}
	root := []cell{{Clean(tr.Name), bold}, status(tr.Status), c(""), c(""), c("")}
	children := tr.Children
	if len(children) > 0 && children[0].Path == tr.Name {
		root[2] = c(children[0].Strategy)
		children = children[1:]
	}
	t.rows = append(t.rows, root)
	for i, ch := range children {
		name := ch.Path[strings.LastIndex(ch.Path, "/")+1:]
		what := c(ch.Strategy)
		if !ch.Supervisor {
			what = c(strings.TrimSpace(where(ch)))
		}
		t.rows = append(t.rows, []cell{c(branch(children, i) + name), status(ch.Status), what, c(counts(ch)), c(remark(ch))})
	}
	widths := make([]int, 5)
	for _, row := range t.rows {
		for i := range row {
			row[i].text = Clean(row[i].text)
			widths[i] = max(widths[i], len([]rune(row[i].text)))
		}
	}
	for _, row := range t.rows {
		t.row(w, "", row, widths)
	}
	if tr.Rollout != nil {
		fmt.Fprintln(w, rolloutLine(tr.Rollout, s))
	}
	if len(tr.After) > 0 {
		fmt.Fprintln(w, "starts after "+Clean(strings.Join(tr.After, ", ")))
	}
	awaited(w, "", tr.WaitsFor)
}

func where(ch api.ChildStatus) string {
	switch {
	case ch.Node == "":
		return ""
	case ch.PID == 0:
		return "on " + ch.Node
	}
	return fmt.Sprintf("on %s pid %d", ch.Node, ch.PID)
}

func counts(ch api.ChildStatus) string {
	var parts []string
	if ch.Restarts > 0 {
		parts = append(parts, plural(ch.Restarts, "restart", "restarts"))
	}
	if ch.Moves > 0 {
		parts = append(parts, plural(ch.Moves, "move", "moves"))
	}
	return strings.Join(parts, ", ")
}

// branch draws the lines in front of the child at i, one level for each part of its path.
func branch(children []api.ChildStatus, i int) string {
	parts := strings.Split(children[i].Path, "/")
	var b strings.Builder
	for depth := 2; depth <= len(parts); depth++ {
		last := !hasNext(children[i+1:], strings.Join(parts[:depth-1], "/"), strings.Join(parts[:depth], "/"))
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

// hasNext: the parent has another child after the one at path.
func hasNext(rest []api.ChildStatus, parent, path string) bool {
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
func Plan(w io.Writer, p api.Plan, s Style) {
	switch {
	case len(p.Changes) == 0:
		fmt.Fprintf(w, "tree %s: no changes\n", Clean(p.Tree))
		notes(w, p)
		return
	case p.New:
		fmt.Fprintf(w, "tree %s is new\n", Clean(p.Tree))
	default:
		fmt.Fprintf(w, "tree %s: %s\n", Clean(p.Tree), plural(len(p.Changes), "change", "changes"))
	}
	for _, ch := range p.Changes {
		color := map[string]string{"add": green, "remove": red, "change": yellow, "reorder": yellow}[ch.Kind]
		for i, line := range strings.Split(strings.TrimRight(ch.String(), "\n"), "\n") {
			if i > 0 {
				color = plain
			}
			fmt.Fprintf(w, "  %s\n", s.paint(color, Clean(line)))
		}
	}
	notes(w, p)
	if p.Tag != "" {
		fmt.Fprintf(w, "to apply just this: apply --if-match %s\n", Clean(p.Tag))
	}
}

// notes prints the notes of a plan.
func notes(w io.Writer, p api.Plan) {
	for _, n := range p.Notes {
		fmt.Fprintf(w, "  %s\n", Clean(n))
	}
}

// Peers prints the servers of raft's configuration.
func Peers(w io.Writer, peers []api.Peer, s Style) {
	t := table{style: s, head: []string{"NODE", "ID", "ADDRESS", "ROLE"}}
	for _, p := range peers {
		role := c("observer")
		switch {
		case p.Leader:
			role = cell{"leader", green}
		case p.Voter:
			role = c("voter")
		}
		t.add(orDash(p.Name), c(p.ID), c(p.Address), role)
	}
	t.print(w, "")
}
