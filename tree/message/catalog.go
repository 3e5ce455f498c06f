package message

import (
	"strconv"
	"strings"
)

// Catalog maps the id of a message to its template. A template can have these placeholders:
//
//   - {0} is the first argument, {1} the second, and so on.
//   - {0q} is the first argument in quotes.
//   - {0a} is the first argument at the end of a command line: after "--" if it begins with a dash.
//   - {name} is a value that the owner of the message fills in (Places).
//
// A part in [ ] is left out if a placeholder in it is empty. A template may use the placeholders in any
// order, or leave some out.
type Catalog map[string]string

// Places fills the named placeholders of a template. Fill appends the value of the placeholder name to
// s, and renders any messages in it with the catalog c.
type Places interface {
	Fill(s []byte, name string, c Catalog) []byte
}

// findTemplate returns the template for id from c, or else from First.
func (c Catalog) findTemplate(id string) (string, bool) {
	if words, ok := c[id]; ok {
		return words, true
	}
	words, ok := First[id]
	return words, ok
}

// Words renders t as people read it.
func (c Catalog) Words(t Text) string {
	if !t.IsMessage() {
		return string(t)
	}
	return string(c.Append(make([]byte, 0, 256), t, nil))
}

// Append renders t and appends the result to s. in fills the named placeholders, and may be nil. If t
// begins with the mark of a message but is not a valid, known message, Append appends the rest of t
// unchanged.
func (c Catalog) Append(s []byte, t Text, in Places) []byte {
	if !t.IsMessage() {
		return append(s, t...)
	}
	id, args, ok := t.parseMessage()
	words, known := c.findTemplate(id)
	if !ok || !known {
		return append(s, t[len(mark):]...)
	}
	f := renderer{catalog: c, args: args, places: in}
	return f.appendTemplate(s, words)
}

// renderer fills the placeholders of one message.
type renderer struct {
	catalog Catalog
	args    arguments
	places  Places
}

func (f *renderer) appendTemplate(s []byte, words string) []byte {
	done, optional, lacks := 0, 0, false
	for i := 0; i < len(words); i++ {
		switch words[i] {
		case '[':
			s = append(s, words[done:i]...)
			optional, lacks = len(s), false
		case ']':
			s = append(s, words[done:i]...)
			if lacks {
				s = s[:optional]
			}
		case '{':
			s = append(s, words[done:i]...)
			end := i + strings.IndexByte(words[i:], '}')
			before := len(s)
			s = f.appendPlaceholder(s, words[i+1:end])
			lacks, i = lacks || len(s) == before, end
		default:
			continue
		}
		done = i + 1
	}
	return append(s, words[done:]...)
}

func (f *renderer) appendPlaceholder(s []byte, name string) []byte {
	if name[0] < '0' || name[0] > '9' {
		if f.places == nil {
			return s
		}
		return f.places.Fill(s, name, f.catalog)
	}
	arg := f.args.atIndex(int(name[0] - '0'))
	switch {
	case name[1:] == "q":
		return strconv.AppendQuote(s, string(f.catalog.Append(nil, arg, f.places)))
	case name[1:] == "a" && strings.HasPrefix(string(arg), "-"):
		s = append(s, "-- "...)
	}
	return f.catalog.Append(s, arg, f.places)
}
