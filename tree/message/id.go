package message

// ID returns the id of a message; empty for plain text.
func (t Text) ID() string {
	id, _, _ := t.parseMessage()
	return id
}
