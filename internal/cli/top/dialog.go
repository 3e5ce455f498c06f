package top

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/wire/action"
	"github.com/selfware/selfware/view"
)

// needsTypedCount reports whether so many children would stop that the user must confirm by typing their
// number, as in the dashboard.
func needsTypedCount(p view.Preview) bool { return p.Stops > 10 }

type stage int

const (
	choosing stage = iota // the user chooses an action from the menu
	entering              // the user enters the argument of the action
	awaitingDryRun
	confirming
	sending
)

// dialog leads the user from a menu to a confirmed action. Its targets are fixed when it opens, even if
// the lists change afterwards.
type dialog struct {
	stage
	menu    []view.Action
	cursor  int
	action  view.Action
	preview view.Preview
	notice  string

	argument, number, why string

	key  string // idempotency key, so that a second attempt does not repeat the action
	busy bool   // a request is in progress
}

func (m *model) whyNoActions() string {
	switch {
	case m.readOnly:
		return "Actions are off: top runs with --readonly."
	case m.connectionError != "":
		return "Actions are off until the node answers."
	case m.isLeaderless():
		return "Actions are off until the node can reach a leader."
	}
	return ""
}

// openMenu opens a dialog with a menu of actions, or shows the notice ifEmpty.
func (m *model) openMenu(menu []view.Action, ifEmpty string) {
	m.notice = m.whyNoActions()
	if m.notice != "" {
		return
	}
	if menu != nil {
		m.dialog = &dialog{menu: menu}
	} else {
		m.notice = ifEmpty
	}
}

// argumentPrompt returns the prompt for the argument of an action, or "" if the action takes no
// argument.
func argumentPrompt(a view.Action) string {
	return action.Find(a.Operation).Argument.Prompt()
}

// actionTitle returns the command line of an action, with "…" for an argument that has yet to be
// entered.
func actionTitle(a view.Action) string {
	if argumentPrompt(a) != "" {
		return a.Operation + " " + a.Target + " …"
	}
	return strings.TrimPrefix(a.CommandLine(), "selfware-node ")
}

// control is a line of a dialog that the cursor can be on: a choice or, if text is set, an input field.
type control struct {
	label string
	text  *string
}

func (d *dialog) controls() (list []control) {
	switch d.stage {
	case choosing:
		for _, a := range d.menu {
			list = append(list, control{label: actionTitle(a)})
		}
	case entering:
		list = []control{{argumentPrompt(d.action), &d.argument}}
	case confirming:
		list = []control{{label: "No"}, {"Reason (optional): ", &d.why}}
		if needsTypedCount(d.preview) {
			list = append(list, control{"Type the number of children that stop: ", &d.number})
		}
		list = append(list, control{label: d.preview.Confirm})
	}
	return list
}

func (m *model) handleDialogKey(k key) {
	d := m.dialog
	switch all := d.controls(); {
	case d.stage == sending: // the request cannot be canceled, and the user must see its answer
	case k.name == "esc":
		m.dialog = nil
	case d.stage == awaitingDryRun:
	case k.name == "enter":
		m.handleDialogEnter(d, d.cursor == len(all)-1)
	case all[d.cursor].text != nil && (k.text != "" || k.name == "backspace" || k.name == "ctrl-u"):
		*all[d.cursor].text = editField(*all[d.cursor].text, k)
	case k.name == "down" || k.name == "j" || k.name == "tab":
		d.cursor = min(d.cursor+1, len(all)-1)
	case k.name == "up" || k.name == "k" || k.name == "shift-tab":
		d.cursor = max(d.cursor-1, 0)
	case k.name == "q":
		m.dialog = nil
	}
}

func (m *model) handleDialogEnter(d *dialog, onLastControl bool) {
	d.notice = ""
	switch {
	case d.stage == choosing:
		d.action = d.menu[d.cursor]
		d.cursor = 0
		d.stage = awaitingDryRun
		if argumentPrompt(d.action) != "" {
			d.stage = entering
		}
	case d.stage == entering:
		d.setArgument(strings.TrimSpace(d.argument))
	case d.cursor == 0:
		m.dialog = nil
	case !onLastControl:
		d.cursor++
	case needsTypedCount(d.preview) && strings.ReplaceAll(strings.TrimSpace(d.number), ",", "") != strconv.Itoa(d.preview.Stops):
		d.notice, d.cursor = "Nothing was done: type the number of children that stop.", d.cursor-1
	default:
		d.notice = m.whyNoActions()
		if d.notice == "" {
			d.stage = sending
		}
	}
}

func (d *dialog) setArgument(text string) {
	switch action.Find(d.action.Operation).Argument {
	case action.To:
		d.action.To = text
	case action.For:
		d.action.For = text
	case action.Size:
		var err error
		if d.action.Size, err = strconv.Atoi(text); err != nil || d.action.Size < 0 {
			d.notice = "The number of instances must be a whole number, 0 or more."
			return
		}
	}
	d.stage = awaitingDryRun
}

// applyActionResult advances a dialog when its request has finished. It resets the cursor, so that a
// confirmation always starts on "No".
func (m *model) applyActionResult(d *dialog, o actionResult) {
	d.busy = false
	d.cursor = 0
	switch {
	case o.done != nil:
		m.dialog, m.notice = nil, o.done.Message
	case o.changed:
		d.stage = confirming
		d.preview = o.preview
		d.number = ""
		d.notice = "Nothing was done: the effect has changed since it was shown. Check it again."
	case o.err == nil:
		d.stage, d.preview = confirming, o.preview
	case d.stage == sending:
		d.stage, d.notice = confirming, o.err.Error()
	case argumentPrompt(d.action) != "":
		d.stage, d.notice = entering, o.err.Error()
	default:
		d.stage, d.notice = choosing, o.err.Error()
	}
}

func (m *model) drawDialog() []line {
	d := m.dialog
	var notice, controls []line
	if d.notice != "" {
		notice = clampedSlice(m.wrapText(red, d.notice), 0, 4)
	}
	for i, c := range d.controls() {
		if c.text != nil {
			c.label += truncateLeft(*c.text+"_", m.width-textWidth(c.label)-2)
		}
		controls = append(controls, withCursorColumn(line{margin, {c.label, plain}}, i == d.cursor))
	}
	var text []line
	switch d.stage {
	case choosing:
		room := m.bodyHeight() - 3 - len(notice)
		text, controls = m.wrapText(bold, "Actions; each shows its dry run first"), clampedSlice(controls, d.cursor-room+1, room)
	case entering:
		text = m.wrapText(bold, actionTitle(d.action))
	case awaitingDryRun:
		text = m.wrapText(plain, "Waiting for the dry run of "+d.action.CommandLine())
	case sending:
		text = m.wrapText(plain, "Waiting for the answer to "+d.action.CommandLine())
	case confirming:
		text = m.drawPreview(d.preview, m.bodyHeight()-2-len(notice)-len(controls))
	}
	return slices.Concat([]line{nil}, text, []line{nil}, notice, controls)
}

// drawPreview draws the result of a dry run in at most room lines. If not all steps fit, it shows the
// first and the last steps. The children that would wait are among the last.
func (m *model) drawPreview(p view.Preview, room int) []line {
	var risks []line
	for _, r := range p.Risks {
		risks = append(risks, m.wrapText(red, "Warning: "+r.Change+".")...)
	}
	lines := slices.Concat(m.wrapText(bold, p.Question), risks, m.wrapText(plain, p.Sentence), m.wrapText(plain, "$ "+p.Command), []line{nil})
	var steps []line
	for _, s := range p.Steps {
		text := strings.TrimSuffix(strings.TrimSuffix(s.Path+" on "+s.Node, " on ")+": "+s.Why, ": ")
		steps = append(steps, line{{fmt.Sprintf("%4d. %-6s", s.Round, s.Does), dim}, {text, plain}})
	}
	for i := 0; len(p.Steps) == 0 && i < len(p.Decisions); i++ {
		steps = append(steps, line{{"   " + p.Decisions[i], plain}})
	}
	if all, left := max(len(steps), p.Stops+p.Starts+p.Waits+p.Stays+p.Copies+p.Keeps), room-len(lines); all > min(left, len(steps)) {
		n := max(0, min(left-1, len(steps)))
		steps = slices.Replace(steps, n-n/2, len(steps)-n/2, line{{fmt.Sprintf("      … %d more", all-n), dim}})
	}
	return clampedSlice(append(lines, steps...), 0, room)
}
