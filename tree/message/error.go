package message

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
