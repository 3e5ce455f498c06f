package message

import (
	"strconv"
	"strings"
)

// Catalog has the words of messages, by id. Placeholders: {0} is the first argument, {0q} is the
// first argument in quotes, {0a} is the first argument at the end of a command line (after "--" if
// it begins with a dash), and {name} is a value that the owner of the message fills in (Places).
// A part in [ ] is left out if a placeholder in it is empty. Words may use the placeholders in any
// order, or leave some out.
type Catalog map[string]string

// Places fills the placeholders that have a name, with the words of a catalog.
type Places interface {
	Fill(s []byte, name string, c Catalog) []byte
}

// words returns the words of c, or else those of First.
func (c Catalog) words(id string) (string, bool) {
	if words, ok := c[id]; ok {
		return words, true
	}
	words, ok := First[id]
	return words, ok
}

// Words returns the text as people read it.
func (c Catalog) Words(t Text) string {
	if !t.IsMessage() {
		return string(t)
	}
	return string(c.Append(make([]byte, 0, 256), t, nil))
}

// Append appends the text as people read it to s; in may be nil. If the text has a mark but is
// not a valid message, it appends the rest of it unchanged.
func (c Catalog) Append(s []byte, t Text, in Places) []byte {
	if !t.IsMessage() {
		return append(s, t...)
	}
	id, args, ok := t.parse()
	words, known := c.words(id)
	if !ok || !known {
		return append(s, t[len(mark):]...)
	}
	f := filling{c: c, args: args, in: in}
	return f.fill(s, words)
}

// filling fills the placeholders of one message.
type filling struct {
	c    Catalog
	args arguments
	in   Places
}

func (f *filling) fill(s []byte, words string) []byte {
	done, optional, lacks := 0, 0, false
	for i := 0; i < len(words); i++ {
		switch words[i] {
		case '[':
			s = append(s, words[done:i]...)
			optional, lacks = len(s), false
		case ']':
			if s = append(s, words[done:i]...); lacks {
				s = s[:optional]
			}
		case '{':
			s = append(s, words[done:i]...)
			end := i + strings.IndexByte(words[i:], '}')
			before := len(s)
			s = f.place(s, words[i+1:end])
			lacks, i = lacks || len(s) == before, end
		default:
			continue
		}
		done = i + 1
	}
	return append(s, words[done:]...)
}

func (f *filling) place(s []byte, name string) []byte {
	if name[0] < '0' || name[0] > '9' {
		if f.in == nil {
			return s
		}
		return f.in.Fill(s, name, f.c)
	}
	arg := f.args.at(int(name[0] - '0'))
	switch {
	case name[1:] == "q":
		return strconv.AppendQuote(s, string(f.c.Append(nil, arg, f.in)))
	case name[1:] == "a" && strings.HasPrefix(string(arg), "-"):
		s = append(s, "-- "...)
	}
	return f.c.Append(s, arg, f.in)
}
