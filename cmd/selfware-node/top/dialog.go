package top

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/action"
	"github.com/selfware/selfware/view"
)

// needsNumber: so many children stop that their number has to be typed, as in the dashboard.
func needsNumber(p view.Preview) bool { return p.Stops > 10 }

type stage int

const (
	choosing   stage = iota // from the menu
	entering                // the argument of the action
	rehearsing              // waits for the dry run
	confirming
	sending
)

// dialog leads from a menu to an action. Its targets are fixed when it opens, however the lists change.
type dialog struct {
	stage
	menu    []view.Action
	cursor  int
	action  view.Action
	preview view.Preview
	notice  string

	argument, number, why string

	key  string // of the request, so that a second attempt does nothing twice
	busy bool   // its request is under way
}

func (m *model) whyNoActions() string {
	switch {
	case m.readOnly:
		return "Actions are off: top runs with --readonly."
	case m.lost != "":
		return "Actions are off until the node answers."
	case m.leaderless():
		return "Actions are off until the node hears from a leader."
	}
	return ""
}

func (m *model) openMenu() {
	if m.notice = m.whyNoActions(); m.notice != "" {
		return
	}
	if menu := m.actions(); menu != nil {
		m.dialog = &dialog{menu: menu}
	} else {
		m.notice = "There are no actions here: open a child or a node."
	}
}

// prompt asks for the argument of an action; it is empty if there is none.
func prompt(a view.Action) string {
	return action.Find(a.Operation).Argument.Prompt()
}

// title is the command without an argument that is still to be entered.
func title(a view.Action) string {
	if prompt(a) != "" {
		return a.Operation + " " + a.Target + " …"
	}
	return strings.TrimPrefix(a.CommandLine(), "selfware-node ")
}

// control is a choice or, with a text, a field.
type control struct {
	label string
	text  *string
}

func (d *dialog) controls() (list []control) {
	switch d.stage {
	case choosing:
		for _, a := range d.menu {
			list = append(list, control{label: title(a)})
		}
	case entering:
		list = []control{{prompt(d.action), &d.argument}}
	case confirming:
		list = []control{{label: "No"}, {"Reason (optional): ", &d.why}}
		if needsNumber(d.preview) {
			list = append(list, control{"Type the number of children that stop: ", &d.number})
		}
		list = append(list, control{label: d.preview.Confirm})
	}
	return list
}

func (m *model) pressInDialog(k key) {
	d := m.dialog
	switch all := d.controls(); {
	case d.stage == sending: // it cannot be taken back, and its answer has to be seen
	case k.name == "esc":
		m.dialog = nil
	case d.stage == rehearsing:
	case k.name == "enter":
		m.enter(d, d.cursor == len(all)-1)
	case all[d.cursor].text != nil && (k.text != "" || k.name == "backspace" || k.name == "ctrl-u"):
		*all[d.cursor].text = edit(*all[d.cursor].text, k)
	case k.name == "down" || k.name == "j" || k.name == "tab":
		d.cursor = min(d.cursor+1, len(all)-1)
	case k.name == "up" || k.name == "k" || k.name == "shift-tab":
		d.cursor = max(d.cursor-1, 0)
	case k.name == "q":
		m.dialog = nil
	}
}

func (m *model) enter(d *dialog, last bool) {
	switch d.notice = ""; {
	case d.stage == choosing:
		if d.action, d.cursor, d.stage = d.menu[d.cursor], 0, rehearsing; prompt(d.action) != "" {
			d.stage = entering
		}
	case d.stage == entering:
		d.takeArgument(strings.TrimSpace(d.argument))
	case d.cursor == 0:
		m.dialog = nil
	case !last:
		d.cursor++
	case needsNumber(d.preview) && strings.ReplaceAll(strings.TrimSpace(d.number), ",", "") != strconv.Itoa(d.preview.Stops):
		d.notice, d.cursor = "Nothing was done: type the number of children that stop.", d.cursor-1
	default:
		if d.notice = m.whyNoActions(); d.notice == "" {
			d.stage = sending
		}
	}
}

func (d *dialog) takeArgument(text string) {
	switch action.Find(d.action.Operation).Argument {
	case action.To:
		d.action.To = text
	case action.For:
		d.action.For = text
	case action.Size:
		var err error
		if d.action.Size, err = strconv.Atoi(text); err != nil || d.action.Size < 0 {
			d.notice = "The number of instances is a whole number from 0 on."
			return
		}
	}
	d.stage = rehearsing
}

// answered goes on with a dialog. Whenever it asks, the cursor is on "No".
func (m *model) answered(d *dialog, o outcome) {
	switch d.busy, d.cursor = false, 0; {
	case o.done != nil:
		m.dialog, m.notice = nil, o.done.Message
	case o.changed:
		d.stage, d.preview, d.number, d.notice = confirming, o.preview, "", "Nothing was done: this is not what was shown before. Read it again."
	case o.err == nil:
		d.stage, d.preview = confirming, o.preview
	case d.stage == sending:
		d.stage, d.notice = confirming, o.err.Error()
	case prompt(d.action) != "":
		d.stage, d.notice = entering, o.err.Error()
	default:
		d.stage, d.notice = choosing, o.err.Error()
	}
}

func (m *model) drawDialog() []line {
	d := m.dialog
	var notice, controls []line
	if d.notice != "" {
		notice = window(m.say(red, d.notice), 0, 4)
	}
	for i, c := range d.controls() {
		if c.text != nil {
			c.label += suffix(*c.text+"_", m.width-width(c.label)-2)
		}
		controls = append(controls, marked(line{margin, {c.label, plain}}, i == d.cursor))
	}
	var text []line
	switch d.stage {
	case choosing:
		room := m.room() - 3 - len(notice)
		text, controls = m.say(bold, "Actions; each shows its dry run first"), window(controls, d.cursor-room+1, room)
	case entering:
		text = m.say(bold, title(d.action))
	case rehearsing:
		text = m.say(plain, "Waiting for the dry run of "+d.action.CommandLine())
	case sending:
		text = m.say(plain, "Waiting for the answer to "+d.action.CommandLine())
	case confirming:
		text = m.preview(d.preview, m.room()-2-len(notice)-len(controls))
	}
	return slices.Concat([]line{nil}, text, []line{nil}, notice, controls)
}

// preview shows as many steps as fit: the first ones, and the last, where those that wait are.
func (m *model) preview(p view.Preview, room int) []line {
	lines := slices.Concat(m.say(bold, p.Question), m.say(plain, p.Sentence), m.say(plain, "$ "+p.Command), []line{nil})
	var steps []line
	for _, s := range p.Steps {
		text := strings.TrimSuffix(strings.TrimSuffix(s.Path+" on "+s.Node, " on ")+": "+s.Why, ": ")
		steps = append(steps, line{{fmt.Sprintf("%4d. %-6s", s.Round, s.Does), dim}, {text, plain}})
	}
	for i := 0; len(p.Steps) == 0 && i < len(p.Decisions); i++ {
		steps = append(steps, line{{"   " + p.Decisions[i], plain}})
	}
	if all, left := max(len(steps), p.Stops+p.Starts+p.Waits), room-len(lines); all > min(left, len(steps)) {
		n := max(0, min(left-1, len(steps)))
		steps = slices.Replace(steps, n-n/2, len(steps)-n/2, line{{fmt.Sprintf("      … %d more", all-n), dim}})
	}
	return window(append(lines, steps...), 0, room)
}
