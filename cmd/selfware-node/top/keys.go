package top

import (
	"math"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxTyped is the length of a field, in bytes.
const maxTyped = 160

// key is a key by its name, and the text that it would type. What is pasted has no name.
type key struct{ name, text string }

// edit returns the text of a field after a key.
func edit(text string, k key) string {
	switch {
	case k.name == "backspace":
		_, n := utf8.DecodeLastRuneInString(text)
		return text[:len(text)-n]
	case k.name == "ctrl-u":
		return ""
	case len(text)+len(k.text) > maxTyped:
		return text
	}
	return text + k.text
}

func (m *model) press(k key) {
	s := m.screen()
	switch m.notice = ""; {
	case k.name == "ctrl-c":
		m.quit = true
	case m.tooSmall(): // nobody answers a question that cannot be read
		m.quit = k.name == "q"
	case m.dialog != nil:
		m.pressInDialog(k)
	case m.typing:
		if s.filter = edit(s.filter, k); k.name == "esc" {
			s.filter = ""
		}
		s.cursor, s.held, m.typing = 0, "", k.name != "esc" && k.name != "enter"
	case m.distance(k.name) != 0:
		m.move(m.distance(k.name))
	default:
		m.command(k.name)
	}
	m.settle()
}

func (m *model) distance(name string) int {
	page := m.textRoom() - 1
	if m.screen().showsTable() {
		page = m.tableRoom()
	}
	const all = math.MaxInt32 / 2
	return map[string]int{"up": -1, "k": -1, "down": 1, "j": 1, "pgup": -page, "pgdn": page, "home": -all, "g": -all, "end": all, "G": all}[name]
}

func (m *model) move(by int) {
	s := m.screen()
	if s.kind == logScreen {
		by = -by
	}
	s.cursor, s.held = s.cursor+by, ""
	if m.settle(); s.cursor > 0 {
		s.held = m.selected().key
	}
}

func (m *model) command(name string) {
	switch s := m.screen(); name {
	case "q":
		m.quit = true
	case "tab":
		m.opened, m.tab = nil, (m.tab+1)%len(m.tabs)
	case "shift-tab":
		m.opened, m.tab = nil, (m.tab+len(m.tabs)-1)%len(m.tabs)
	case "esc", "left":
		if s.filter == "" {
			m.opened = window(m.opened, 0, len(m.opened)-1)
		}
		s.filter = ""
	case "enter", "right":
		m.open(detailScreen, m.selected().subject)
	case "w":
		if s.kind <= timeTab {
			m.open(whyScreen, m.selected().subject)
		} else {
			m.open(whyScreen, s.subject)
		}
	case "l":
		m.open(logScreen, subject{path: m.selected().path})
	case "?":
		m.open(helpScreen, subject{})
	case "/":
		m.typing = s.showsTable() || s.showsLog()
	case "s":
		s.sort, s.cursor, s.held = s.sort+1, 0, ""
	case ".":
		m.openMenu()
	}
}

// open shows a screen, or goes back to it if it is open already.
func (m *model) open(k kind, of subject) {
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

// keyNames are by what a terminal sends; of an escape sequence, without ESC and the byte after it.
func keyNames() (controls map[rune]string, sequences map[string]string) {
	controls = map[rune]string{'\r': "enter", '\n': "enter", '\t': "tab", 0x1b: "esc", 0x7f: "backspace", 8: "backspace", 3: "ctrl-c", 12: "ctrl-l", 21: "ctrl-u", 26: "ctrl-z"}
	return controls, map[string]string{
		"A": "up", "B": "down", "C": "right", "D": "left", "Z": "shift-tab", "5~": "pgup", "6~": "pgdn",
		"H": "home", "1~": "home", "7~": "home", "F": "end", "4~": "end", "8~": "end",
	}
}

// decoder makes keys of bytes, which may come in any pieces.
type decoder struct {
	rest    string
	pasting bool
}

// maxSequence is how much is kept of an escape sequence that has not ended.
const maxSequence = 64

// feed takes more bytes. None mean that nothing has come for a while, so a lone ESC is that key.
func (d *decoder) feed(data string) (keys []key) {
	controls, sequences := keyNames()
	for d.rest += data; d.rest != ""; {
		r, n := utf8.DecodeRuneInString(d.rest)
		k := key{name: controls[r]}
		switch {
		case data != "" && d.rest == "\x1b", !utf8.FullRuneInString(d.rest):
			return keys
		case strings.HasPrefix(d.rest, "\x1b[") || strings.HasPrefix(d.rest, "\x1bO"):
			end := strings.IndexFunc(d.rest[2:], func(r rune) bool { return r < ' ' || r >= '@' }) + 1
			if end == 0 {
				d.rest = d.rest[:min(len(d.rest), maxSequence)]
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
		if d.rest = d.rest[n:]; k != (key{}) {
			keys = append(keys, k)
		}
	}
	return keys
}
