package top

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/cmd/selfware-node/show"
	"github.com/selfware/selfware/view"
)

const leastWidth, leastHeight = 50, 16

const help = `↑ ↓  j k       move; also PgUp, PgDn, Home or g, End or G
Enter  →       open: why above, and below the log or the children
Esc  ←         end the filter, or go back
Tab            problems, trees, nodes, time line; Shift-Tab goes back
l              the log alone; it stands still while you scroll back
w              why alone
/              filter by name, node or state, or a log by text
s              sort by something else
.              actions: each shows its dry run, and asks
q  Ctrl-C      quit; Ctrl-Z suspends, Ctrl-L draws again

✖ act: nothing will mend it   ▲ watch   · note
CPU is in cores. BUDGET is the restart window: ▮ used, ▯ left.`

var margin = span{" ", plain}

func (m *model) tooSmall() bool { return m.width < leastWidth || m.height < leastHeight }

// frame returns the lines of the terminal.
func (m *model) frame(color bool) (texts []string) {
	for _, l := range m.draw() {
		texts = append(texts, l.render(m.width, color))
	}
	return texts
}

func (m *model) draw() []line {
	switch {
	case m.once:
		return append(m.header(), m.body()...)
	case m.tooSmall():
		return filled(m.say(plain, fmt.Sprintf("top needs %d columns and %d lines; q quits", leastWidth, leastHeight)), m.height)
	}
	return slices.Concat(m.header(), filled(m.body(), m.room()), m.footer())
}

func (m *model) say(s style, text string) []line { return wrap(margin, span{text, s}, m.width) }

// room is the number of lines between header and footer.
func (m *model) room() int { return m.height - len(m.header()) - len(m.footer()) }

func (m *model) textRoom() int {
	if s := m.screen(); s.kind == detailScreen && s.path+s.node != "" {
		return min(len(m.text()), m.room()*3/5)
	}
	return m.room()
}

// tableRoom is the number of rows below the rule and the heading.
func (m *model) tableRoom() int { return max(1, m.room()-len(m.upper())-2) }

func (m *model) header() []line {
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
	facts := fmt.Sprintf("  %s leads, %d of %d voters  %d of %d up  %s", cmp.Or(o.Leader, "nobody"), o.VotersAlive, o.Voters, o.Running, o.Children, clock)
	lines := []line{append(top, span{facts, plain})}
	if !m.once {
		lines = append(lines, m.tabLine())
	}
	if m.lost != "" {
		return append(lines, window(m.say(red, "NOT LIVE since "+clock+", trying again: "+strings.ReplaceAll(m.lost, "\n", "; ")), 0, 3)...)
	}
	if m.leaderless() {
		return append(lines, m.say(red, "NO LEADER: as of "+view.Span(o.Age)+" ago; nothing can be decided")...)
	}
	return lines
}

func (m *model) tabLine() line {
	l := line{margin}
	for i, name := range tabNames {
		if i == m.tab {
			l = append(l, span{"[" + name + "]", bold})
		} else {
			l = append(l, span{" " + name + " ", dim})
		}
	}
	if s := m.screen(); s.path+s.node != "" {
		l = append(l, span{" › " + s.path + s.node, bold})
	}
	return l
}

func (m *model) footer() []line {
	s, keys := m.screen(), "Enter open  Tab next  l log  / filter  s sort"
	switch {
	case m.notice != "":
		return window(m.say(bold, m.notice), 0, 3)
	case m.dialog != nil:
		return []line{{{" ↑ ↓ choose  Enter go on  Esc close", dim}}}
	case m.typing:
		return []line{{{" /" + suffix(s.filter, m.width-3) + "_", bold}}}
	case s.kind > timeTab:
		keys = "Esc back  ↑ ↓ move  w why  l log  / filter"
	}
	if !m.readOnly {
		keys += "  . act"
	}
	return []line{{{" ? help  q quit  " + keys, dim}}}
}

func (m *model) body() []line {
	if m.dialog != nil {
		return m.drawDialog()
	}
	s, lines := m.screen(), m.upper()
	switch {
	case s.missing != "":
		return append(lines, m.say(yellow, s.missing)...)
	case s.showsLog():
		title, all, room, back := "log", m.logLines(), m.room()-len(lines)-1, 0
		if s.kind == logScreen && s.cursor > 0 {
			title, back = "log, held until End", s.cursor
		}
		return slices.Concat(lines, []line{m.rule(title)}, window(all, len(all)-room-back, room))
	case s.showsTable() && s.loaded:
		return append(lines, m.table()...)
	}
	return lines
}

func (m *model) rule(title string) line {
	if filter := m.screen().filter; filter != "" {
		title += ", with \"" + filter + "\""
	}
	return line{{"── " + title + " " + strings.Repeat("─", max(0, m.width-width(title)-4)), dim}}
}

// upper returns what stands above the table or the log.
func (m *model) upper() []line {
	switch s := m.screen(); {
	case s.kind == problemsTab:
		return m.problemList()
	case s.kind <= timeTab || s.kind == logScreen:
		return nil
	case s.showsTable():
		return window(m.text(), 0, m.textRoom())
	default:
		return window(m.text(), s.cursor, m.textRoom())
	}
}

// problemList has a line for each problem, and the details of the selected one, or else of the first.
func (m *model) problemList() (lines []line) {
	list, cursor, room := m.problems(), m.screen().cursor, m.room()*3/5
	if m.overview.Act+m.overview.Watch == 0 {
		lines = m.say(bold, m.overview.Sentence)
	}
	if m.once {
		for _, p := range list {
			lines = append(lines, m.problem(p)...)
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
	whole := window(m.problem(list[open]), 0, max(1, room-min(len(list)-1, 3)))
	whole[0] = marked(whole[0][1:], open == cursor)
	n := max(1, room-len(whole))
	from := max(0, open-n+1)
	for i, p := range window(list, from, n) {
		if from+i == open {
			lines = append(lines, whole...)
		} else {
			lines = append(lines, line{margin, shape(p.Severity), {p.Headline, plain}})
		}
	}
	if len(list) > n {
		lines = append(lines, line{{fmt.Sprintf("   problems %d to %d of %d", from+1, from+n, len(list)), dim}})
	}
	return lines
}

func shape(s view.Severity) span {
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

func (m *model) problem(p view.Problem) (lines []line) {
	if !p.Since.IsZero() {
		p.Headline += " (for " + m.age(p.Since) + ")"
	}
	for _, l := range wrap(shape(p.Severity), span{p.Headline, bold}, m.width-1) {
		lines = append(lines, marked(l, false))
	}
	add := func(label, text string) {
		if text != "" {
			lines = append(lines, wrap(span{fmt.Sprintf("   %-8s", label), dim}, span{text, plain}, m.width)...)
		}
	}
	add("cause:", p.Cause)
	for _, text := range p.Output {
		add("output:", text)
	}
	for _, r := range p.Remedies {
		add("do:", strings.TrimPrefix(r.Command+"  # "+r.Text, "  # "))
	}
	return lines
}

// concerns tells whether a problem is about the subject.
func (of subject) concerns(p view.Problem) bool {
	return p.ID == of.problem || of.path != "" && (p.Path == of.path || p.Culprit == of.path) || of.node != "" && p.Node == of.node && p.Path == ""
}

// text says all that is known of the subject of the screen.
func (m *model) text() (lines []line) {
	s := m.screen()
	for _, p := range m.overview.Problems {
		if s.kind == detailScreen && s.path != "" {
			p.Output, p.Remedies = nil, window(p.Remedies, 0, 1) // room for the decisions
		}
		if s.concerns(p) {
			lines = append(lines, m.problem(p)...)
		}
	}
	var b strings.Builder
	switch {
	case s.kind == helpScreen:
		b.WriteString(help)
	case s.why.Child.Path != "":
		show.Why(&b, s.why, show.Style{Now: m.overview.Now, Person: true, Dates: show.DatesFirst})
	case s.node != "":
		b.WriteString(m.nodeFacts())
	case s.path == "" && lines == nil:
		b.WriteString("This problem has ended.")
	}
	for text := range strings.Lines(b.String()) {
		indent := len(text) - len(strings.TrimLeft(text, " "))
		if text != "\n" || s.kind != detailScreen {
			lines = append(lines, wrap(span{" " + text[:indent], plain}, span{strings.TrimSpace(text), plain}, m.width)...)
		}
	}
	return lines
}

func (m *model) logLines() (lines []line) {
	log := m.screen().log
	for _, l := range log.lines {
		text := span{l.Text, plain}
		if l.Event != "" {
			text = span{"── " + l.Text, dim}
		}
		lines = append(lines, wrap(span{" " + m.clock(l.Time) + " ", dim}, text, m.width)...)
	}
	if log.err != nil {
		return append(lines, m.say(yellow, log.err.Error())...)
	}
	if lines == nil && log.asked.path != "" {
		return m.say(dim, "No lines.")
	}
	return lines
}

// clock writes a time, with its date unless it is near.
func (m *model) clock(at time.Time) string {
	switch {
	case at.IsZero():
		return ""
	case m.overview.Now.Sub(at).Abs() > 12*time.Hour:
		return at.Local().Format(time.Stamp)
	}
	return at.Local().Format(time.TimeOnly)
}

func (m *model) age(since time.Time) string {
	if since.IsZero() {
		return "-"
	}
	return view.Span(m.overview.Now.Sub(since))
}
