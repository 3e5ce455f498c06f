package message

import (
	"strconv"
	"strings"
)

// Text is a message or plain text. A message is encoded in the string: a mark, its id, and then
// each argument after a space and its length. So an argument may hold any bytes, even another
// message.
type Text string

// mark begins a message. If text from outside begins with it, Plain puts a second one in front.
const mark = "\x1e"

// Plain makes a Text of an untrusted string: from a child, an operator or a file. Readers always see
// exactly this string, even if it looks like a message.
func Plain[S ~string](s S) Text {
	if strings.HasPrefix(string(s), mark) {
		return mark + Text(s)
	}
	return Text(s)
}

// Clip shortens s to at most the given number of bytes, without splitting a character, and appends "..."
// if it removed anything.
func Clip(s string, most int) string {
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + "..."
}

// Number formats n as an argument of a message.
func Number(n int) Text { return Text(strconv.Itoa(n)) }

// New makes a message. It drops empty arguments at the end.
func New(id string, args ...Text) Text {
	for len(args) > 0 && args[len(args)-1] == "" {
		args = args[:len(args)-1]
	}
	if len(args) == 0 {
		if t, ok := messagesWithoutArgs[id]; ok {
			return t
		}
	}
	var room [256]byte
	s := append(append(room[:0], mark...), id...)
	for _, arg := range args {
		s = append(strconv.AppendInt(append(s, ' '), int64(len(arg)), 10), ':')
		s = append(s, arg...)
	}
	return Text(s)
}

// Asked says who asked for something and, if they gave a reason, why.
func Asked(by, why Text) Text {
	switch {
	case why == "":
		return by
	case by == "":
		return New("somebody", why)
	}
	return New("by", by, why)
}

// messagesWithoutArgs has a prebuilt message for each id. Most messages have no arguments, so sharing
// them saves memory.
var messagesWithoutArgs = func() map[string]Text {
	all := make(map[string]Text, len(First))
	for _, c := range []Catalog{First, Today} {
		for id := range c { // order-free: a set
			all[id] = Text(mark + id)
		}
	}
	return all
}()

// IsMessage reports whether the text is a message, and not plain text.
func (t Text) IsMessage() bool { return strings.HasPrefix(string(t), mark) }

// ID returns the id of a message; empty for plain text.
func (t Text) ID() string {
	id, _, _ := t.parseMessage()
	return id
}

// parseMessage splits a message into its id and arguments; ok is false if it is not a valid message.
func (t Text) parseMessage() (id string, args arguments, ok bool) {
	rest, ok := strings.CutPrefix(string(t), mark)
	if !ok {
		return "", "", false
	}
	end := strings.IndexByte(rest, ' ')
	if end < 0 {
		return rest, "", true
	}
	id, args = rest[:end], arguments(rest[end:])
	for more := args; more != ""; {
		_, more, ok = more.cutFirst()
		if !ok {
			return "", "", false
		}
	}
	return id, args, true
}

// arguments are the encoded arguments of a message.
type arguments string

// cutFirst splits off the first argument. ok is false if that argument is missing or invalid.
func (a arguments) cutFirst() (first Text, rest arguments, ok bool) {
	size, value, found := strings.Cut(string(a), ":")
	digits, begins := strings.CutPrefix(size, " ")
	n, err := strconv.Atoi(digits)
	if !found || !begins || err != nil || n < 0 || n > len(value) {
		return "", "", false
	}
	return Text(value[:n]), arguments(value[n:]), true
}

// atIndex returns the argument at an index; empty if there is none.
func (a arguments) atIndex(i int) Text {
	for ; i > 0 && a != ""; i-- {
		_, a, _ = a.cutFirst()
	}
	first, _, _ := a.cutFirst()
	return first
}

// Error is an error that can be stored as a message. Kind is the error that programs test for
// with errors.Is; nil if there is none.
type Error struct {
	Kind error
	Text Text
}

// Refuse returns an *Error with the message that New makes of id and args. kind may be nil.
func Refuse(kind error, id string, args ...Text) error {
	return &Error{Kind: kind, Text: New(id, args...)}
}

// Error renders the message in the current wording.
func (e *Error) Error() string { return Today.Words(e.Text) }

func (e *Error) Unwrap() error { return e.Kind }

// Of returns the text of an error. If the error is an *Error, that is its message.
func Of(err error) Text {
	if e, ok := err.(*Error); ok { // not errors.As, which would lose the text of a wrapping error
		return e.Text
	}
	return Plain(err.Error())
}
