package top

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/base/colors"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/view"
)

const minWidth, minHeight = 50, 16

const help = `↑ ↓  j k       move; also PgUp, PgDn, Home or g, End or G
Enter  →       open the row: its history above, its log or children below
Esc  ←         clear the filter, or go back
Tab            problems, trees, nodes, timeline; Shift-Tab goes back
l              show only the log; it pauses while you scroll back
w              show only the history (why)
/              filter by name, node or state, or a log by text
s              change the sort order
.              actions: each shows a dry run and asks you to confirm
u              pause, resume or roll back an update
x              open a shell in the child; type exit to return
q  Ctrl-C      quit; Ctrl-Z suspends, Ctrl-L redraws

✖ critical: it will not fix itself   ▲ warning   · info
CPU is in cores. RESTARTS 2/5 means 2 restarts of a limit of 5.
REV is the revision; "old" means that an update has yet to replace it.
PER-HOUR counts the restarts and moves of the last hour, as far as their events are kept.`

var margin = span{" ", plain}

func (m *model) isTerminalTooSmall() bool { return m.width < minWidth || m.height < minHeight }

// renderFrame returns the text of each line of the terminal.
func (m *model) renderFrame(color bool) (texts []string) {
	for _, l := range m.draw() {
		texts = append(texts, l.render(m.width, color))
	}
	return texts
}

func (m *model) draw() []line {
	switch {
	case m.once:
		return append(m.drawHeader(), m.drawBody()...)
	case m.isTerminalTooSmall():
		return padOrCutLines(m.wrapText(plain, fmt.Sprintf("top needs %d columns and %d lines; q quits", minWidth, minHeight)), m.height)
	}
	return slices.Concat(m.drawHeader(), padOrCutLines(m.drawBody(), m.bodyHeight()), m.drawFooter())
}

func (m *model) wrapText(s style, text string) []line {
	return wrapWithLabel(margin, span{text, s}, m.width)
}

// bodyHeight returns the number of lines between header and footer.
func (m *model) bodyHeight() int { return m.height - len(m.drawHeader()) - len(m.drawFooter()) }

// textHeight returns the number of lines for the text about the subject of the screen.
func (m *model) textHeight() int {
	if s := m.currentScreen(); s.kind == detailScreen && s.path+s.node != "" {
		return min(len(m.drawSubjectText()), m.bodyHeight()*3/5)
	}
	return m.bodyHeight()
}

// tableHeight returns the number of table rows that fit below the divider and the column headings.
func (m *model) tableHeight() int { return max(1, m.bodyHeight()-len(m.drawUpperPane())-2) }

func (m *model) drawHeader() []line {
	o, top := &m.overview, line{{" selfware", bold}}
	if o.Act > 0 {
		top = append(top, span{fmt.Sprint("  ✖ ", o.Act), red})
	}
	if o.Watch > 0 {
		top = append(top, span{fmt.Sprint("  ▲ ", o.Watch), yellow})
	}
	clock := o.Now.Local().Format(time.TimeOnly)
	if m.once {
		clock = o.Now.Local().Format(time.DateTime + " -07:00")
	}
	facts := fmt.Sprintf("  %s leads, %d of %d voters  %d of %d up  %s", cmp.Or(o.Leader, "nobody"), o.VotersAlive, o.Voters, o.Running-o.Unreachable, o.Children, clock)
	lines := []line{append(top, span{facts, plain})}
	if !m.once {
		lines = append(lines, m.drawTabLine())
	}
	if m.connectionError != "" {
		return append(lines, clampedSlice(m.wrapText(red, "NOT LIVE since "+clock+", trying again: "+strings.ReplaceAll(m.connectionError, "\n", "; ")), 0, 3)...)
	}
	if m.isLeaderless() {
		return append(lines, m.wrapText(red, "NO LEADER: as of "+view.Span(o.Age)+" ago; the cluster cannot make changes")...)
	}
	return lines
}

func (m *model) drawTabLine() line {
	l := line{margin}
	for i, name := range tabNames {
		if i == m.tab {
			l = append(l, span{"[" + name + "]", bold})
		} else {
			l = append(l, span{" " + name + " ", dim})
		}
	}
	if s := m.currentScreen(); s.path+s.node != "" {
		l = append(l, span{" › " + s.path + s.node, bold})
	}
	return l
}

func (m *model) drawFooter() []line {
	s, keys := m.currentScreen(), "Enter open  Tab next  l log  / filter"
	switch {
	case m.notice != "":
		return append(m.drawUpdateLine(), clampedSlice(m.wrapText(bold, m.notice), 0, 3)...)
	case m.isShellStarting():
		return []line{{{" Ctrl-C cancel", dim}}}
	case m.shell != nil:
		return []line{{{" Press Esc to return to top.", bold}}}
	case m.dialog != nil:
		return []line{{{" ↑ ↓ choose  Enter continue  Esc close", dim}}}
	case m.typing:
		return []line{{{" /" + truncateLeft(s.filter, m.width-3) + "_", bold}}}
	case s.kind > timeTab:
		keys = "Esc back  ↑ ↓ move  w why  l log  / filter"
	}
	if !m.readOnly {
		keys += "  . actions  x shell"
	}
	keys = " ? help  q quit  " + keys
	if withSort := keys + "  s sort"; s.sortOrder() != "" && textWidth(withSort) <= m.width {
		keys = withSort
	}
	return append(m.drawUpdateLine(), line{{keys, dim}})
}

func (m *model) drawBody() []line {
	if m.shell != nil {
		return m.drawShell()
	}
	if m.dialog != nil {
		return m.drawDialog()
	}
	s, lines := m.currentScreen(), m.drawUpperPane()
	switch {
	case s.missing != "":
		return append(lines, m.wrapText(yellow, s.missing)...)
	case s.showsLog():
		title, all, room, back := "log", m.drawLogLines(), m.bodyHeight()-len(lines)-1, 0
		if s.kind == logScreen && s.cursor > 0 {
			title, back = "log, paused; press End to follow", s.cursor
		}
		return slices.Concat(lines, []line{m.drawDivider(title)}, clampedSlice(all, len(all)-room-back, room))
	case s.showsTable() && s.loaded:
		return append(lines, m.drawTable()...)
	}
	return lines
}

func (m *model) drawDivider(title string) line {
	if filter := m.currentScreen().filter; filter != "" {
		title += ", with \"" + filter + "\""
	}
	return line{{"── " + title + " " + strings.Repeat("─", max(0, m.width-textWidth(title)-4)), dim}}
}

// drawUpperPane draws what is shown above the table or the log.
func (m *model) drawUpperPane() []line {
	switch s := m.currentScreen(); {
	case s.kind == problemsTab:
		return m.drawProblemList()
	case s.kind <= timeTab || s.kind == logScreen:
		return nil
	case s.showsTable():
		return clampedSlice(m.drawSubjectText(), 0, m.textHeight())
	default:
		return clampedSlice(m.drawSubjectText(), s.cursor, m.textHeight())
	}
}

// drawProblemList draws one line for each problem. It expands the selected problem, or the first if none
// is selected.
func (m *model) drawProblemList() (lines []line) {
	list, cursor, room := m.listedProblems(), m.currentScreen().cursor, m.bodyHeight()*3/5
	if m.overview.Act+m.overview.Watch == 0 {
		lines = wrapWithLabel(margin, m.stateCell(m.overview.Sentence, "", true), m.width)
	}
	if m.once {
		for _, p := range list {
			lines = append(lines, m.drawProblem(p)...)
		}
		return lines
	}
	if len(list) == 0 {
		return lines
	}
	open := cursor
	if cursor >= len(list) {
		open = 0
	}
	whole := clampedSlice(m.drawProblem(list[open]), 0, max(1, room-min(len(list)-1, 3)))
	whole[0] = withCursorColumn(whole[0][1:], open == cursor)
	n := max(1, room-len(whole))
	from := max(0, open-n+1)
	for i, p := range clampedSlice(list, from, n) {
		if from+i == open {
			lines = append(lines, whole...)
		} else {
			lines = append(lines, line{margin, severitySymbol(p.Severity), {p.Headline, plain}})
		}
	}
	if len(list) > n {
		lines = append(lines, line{{fmt.Sprintf("   problems %d to %d of %d", from+1, from+n, len(list)), dim}})
	}
	return lines
}

func severitySymbol(s view.Severity) span {
	switch s {
	case view.Act:
		return span{"✖ ", red}
	case view.Watch:
		return span{"▲ ", yellow}
	case view.Note:
		return span{"· ", dim}
	}
	return span{"  ", plain}
}

func (m *model) drawProblem(p view.Problem) (lines []line) {
	if !p.Since.IsZero() {
		p.Headline += " (for " + m.formatAge(p.Since) + ")"
	}
	for _, l := range wrapWithLabel(severitySymbol(p.Severity), span{p.Headline, bold}, m.width-1) {
		lines = append(lines, withCursorColumn(l, false))
	}
	add := func(label, text string) {
		if text != "" {
			lines = append(lines, wrapWithLabel(span{fmt.Sprintf("   %-8s", label), dim}, span{text, plain}, m.width)...)
		}
	}
	add("cause:", colors.RemoveFromReason(p.Cause))
	for _, text := range p.Output {
		add("output:", colors.Remove(text))
	}
	for _, r := range p.Remedies {
		add("do:", strings.TrimPrefix(r.Command+"  # "+r.Text, "  # "))
	}
	return lines
}

// hasProblem reports whether p is about the subject.
func (of subject) hasProblem(p view.Problem) bool {
	isAboutPath := of.path != "" && (p.Path == of.path || p.Culprit == of.path)
	isAboutNode := of.node != "" && p.Node == of.node && p.Path == ""
	return p.ID == of.problem || isAboutPath || isAboutNode
}

// drawSubjectText draws the problems and the explanation of the screen's subject, or the help text.
func (m *model) drawSubjectText() (lines []line) {
	s := m.currentScreen()
	for _, p := range m.overview.Problems {
		if s.kind == detailScreen && s.path != "" {
			p.Output, p.Remedies = nil, clampedSlice(p.Remedies, 0, 1) // leave room for the decisions
		}
		if s.hasProblem(p) {
			lines = append(lines, m.drawProblem(p)...)
		}
	}
	var b strings.Builder
	switch {
	case s.kind == helpScreen:
		b.WriteString(help)
	case s.why.Child.Path != "":
		show.Why(&b, s.why, show.Style{Now: m.overview.Now, Person: true, Dates: show.DatesFirst})
	case s.node != "":
		b.WriteString(m.describeNode())
	case s.path == "" && lines == nil:
		b.WriteString("This problem has ended.")
	}
	for text := range strings.Lines(b.String()) {
		indent := len(text) - len(strings.TrimLeft(text, " "))
		if text != "\n" || s.kind != detailScreen {
			lines = append(lines, wrapWithLabel(span{" " + text[:indent], plain}, span{strings.TrimSpace(text), plain}, m.width)...)
		}
	}
	return lines
}

func (m *model) drawLogLines() (lines []line) {
	log := m.currentScreen().log
	for _, l := range log.lines {
		text := span{colors.Remove(l.Text), plain}
		if l.Event != "" {
			text = span{"── " + l.Text, dim}
		}
		lines = append(lines, wrapWithLabel(span{" " + m.formatTime(l.Time) + " ", dim}, text, m.width)...)
	}
	if log.err != nil {
		return append(lines, m.wrapText(yellow, log.err.Error())...)
	}
	if lines == nil && log.asked.path != "" {
		return m.wrapText(dim, "No lines.")
	}
	return lines
}

// formatTime formats a time of day. It adds the date if the time is more than 12 hours from now.
func (m *model) formatTime(at time.Time) string {
	switch {
	case at.IsZero():
		return ""
	case m.overview.Now.Sub(at).Abs() > 12*time.Hour:
		return at.Local().Format(time.Stamp)
	}
	return at.Local().Format(time.TimeOnly)
}

func (m *model) formatAge(since time.Time) string {
	if since.IsZero() {
		return "-"
	}
	return view.Span(m.overview.Now.Sub(since))
}
