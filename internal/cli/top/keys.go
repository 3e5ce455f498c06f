package top

import (
	"math"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxFieldBytes limits the length of an input field.
const maxFieldBytes = 160

// key is a key press, with the name of the key and the text that it types. Pasted text has no name.
type key struct{ name, text string }

// editField returns the text of an input field after a key press.
func editField(text string, k key) string {
	switch {
	case k.name == "backspace":
		_, n := utf8.DecodeLastRuneInString(text)
		return text[:len(text)-n]
	case k.name == "ctrl-u":
		return ""
	case len(text)+len(k.text) > maxFieldBytes:
		return text
	}
	return text + k.text
}

func (m *model) handleKey(k key) {
	s := m.currentScreen()
	m.notice = ""
	switch {
	case m.shell != nil:
		if k.name == "esc" || k.name == "ctrl-c" {
			m.shell = nil
		}
	case k.name == "ctrl-c":
		m.quit = true
	case m.isTerminalTooSmall(): // the user must not confirm a question that cannot be read
		m.quit = k.name == "q"
	case m.dialog != nil:
		m.handleDialogKey(k)
	case m.typing:
		s.filter = editField(s.filter, k)
		if k.name == "esc" {
			s.filter = ""
		}
		s.cursor = 0
		s.followedRow = ""
		m.typing = k.name != "esc" && k.name != "enter"
	case m.cursorDelta(k.name) != 0:
		m.moveCursor(m.cursorDelta(k.name))
	default:
		m.handleCommandKey(k.name)
	}
	m.clampCursor()
}

func (m *model) cursorDelta(keyName string) int {
	page := m.textHeight() - 1
	if m.currentScreen().showsTable() {
		page = m.tableHeight()
	}
	const all = math.MaxInt32 / 2
	return map[string]int{"up": -1, "k": -1, "down": 1, "j": 1, "pgup": -page, "pgdn": page, "home": -all, "g": -all, "end": all, "G": all}[keyName]
}

func (m *model) moveCursor(by int) {
	s := m.currentScreen()
	if s.kind == logScreen {
		by = -by
	}
	s.cursor, s.followedRow = s.cursor+by, ""
	m.clampCursor()
	if s.cursor > 0 {
		s.followedRow = m.selectedRow().key
	}
}

func (m *model) handleCommandKey(keyName string) {
	switch s := m.currentScreen(); keyName {
	case "q":
		m.quit = true
	case "tab":
		m.opened, m.tab = nil, (m.tab+1)%len(m.tabs)
	case "shift-tab":
		m.opened, m.tab = nil, (m.tab+len(m.tabs)-1)%len(m.tabs)
	case "esc", "left":
		if s.filter == "" {
			m.opened = clampedSlice(m.opened, 0, len(m.opened)-1)
		}
		s.filter = ""
	case "enter", "right":
		m.openScreen(detailScreen, m.selectedRow().subject)
	case "w":
		if s.kind <= timeTab {
			m.openScreen(whyScreen, m.selectedRow().subject)
		} else {
			m.openScreen(whyScreen, s.subject)
		}
	case "l":
		m.openScreen(logScreen, subject{path: m.selectedRow().path})
	case "?":
		m.openScreen(helpScreen, subject{})
	case "/":
		m.typing = s.showsTable() || s.showsLog()
	case "s":
		s.sort, s.cursor, s.followedRow = s.sort+1, 0, ""
	case ".":
		m.openMenu(m.availableActions(), "There are no actions here: open a child or a node.")
	case "x":
		m.requestShell()
	case "u":
		m.openMenu(updateActions(m.unfinishedUpdates()), "There is no update to pause, resume or roll back.")
	}
}

// openScreen shows a screen, or returns to it if it is already open.
func (m *model) openScreen(k kind, of subject) {
	if of == (subject{}) && k != helpScreen {
		m.notice = "There is nothing to open for this row."
		return
	}
	for i, s := range m.opened {
		if s.kind == k && s.subject == of {
			m.opened = m.opened[:i+1]
			return
		}
	}
	m.opened = append(m.opened, &screen{kind: k, subject: of})
}

// keyNames returns the names of keys by the input that a terminal sends. Escape sequences are listed
// without ESC and the byte after it.
func keyNames() (controls map[rune]string, sequences map[string]string) {
	controls = map[rune]string{'\r': "enter", '\n': "enter", '\t': "tab", 0x1b: "esc", 0x7f: "backspace", 8: "backspace", 3: "ctrl-c", 12: "ctrl-l", 21: "ctrl-u", 26: "ctrl-z"}
	return controls, map[string]string{
		"A": "up", "B": "down", "C": "right", "D": "left", "Z": "shift-tab", "5~": "pgup", "6~": "pgdn",
		"H": "home", "1~": "home", "7~": "home", "F": "end", "4~": "end", "8~": "end",
	}
}

// keyDecoder turns terminal input into key presses. The input may be split at any byte.
type keyDecoder struct {
	rest    string
	pasting bool
}

// maxSequenceBytes limits how much of an unfinished escape sequence is kept.
const maxSequenceBytes = 64

// decodeInput decodes more input. Empty data means that nothing has arrived for a while, so a pending
// ESC is the Escape key and not the start of a sequence.
func (d *keyDecoder) decodeInput(data string) (keys []key) {
	controls, sequences := keyNames()
	for d.rest += data; d.rest != ""; {
		r, n := utf8.DecodeRuneInString(d.rest)
		k := key{name: controls[r]}
		switch {
		case (data != "" || d.pasting) && d.rest == "\x1b", !utf8.FullRuneInString(d.rest):
			return keys
		case strings.HasPrefix(d.rest, "\x1b[") || strings.HasPrefix(d.rest, "\x1bO"):
			end := strings.IndexFunc(d.rest[2:], func(r rune) bool { return r < ' ' || r >= '@' }) + 1
			if end == 0 {
				d.rest = d.rest[:min(len(d.rest), maxSequenceBytes)]
				return keys
			}
			body := d.rest[2 : 2+end]
			k.name, n, d.pasting = sequences[body], 2+end, body == "200~" || d.pasting && body != "201~"
		case unicode.IsGraphic(r):
			k = key{string(r), string(r)}
		}
		if d.pasting && k.name != "ctrl-c" {
			k.name = ""
		}
		d.rest = d.rest[n:]
		if k != (key{}) {
			keys = append(keys, k)
		}
	}
	return keys
}
