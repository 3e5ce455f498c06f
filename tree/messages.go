package tree

import (
	"strconv"

	"github.com/selfware/selfware/tree/message"
)

// text is a message or plain text; see package message. Convert a string to it directly only if the
// string cannot begin with the mark of a message: paths, our own names, numbers. Use plainText for all
// other strings.
type text = message.Text

func newMessage(id string, args ...text) text { return message.New(id, args...) }

func plainText[S ~string](s S) text { return message.Plain(s) }

func numberText(n int) text { return message.Number(n) }

func renderText(t text) string { return message.Today.Words(t) }

func describeRequester(by, why string) text { return message.Asked(plainText(by), plainText(why)) }

// specError makes the error of an invalid spec.
func specError(id string, args ...text) error { return message.Refuse(nil, id, args...) }

// InWords returns the decision with its messages rendered as sentences. At level 0, Step already returns
// decisions in that form.
func (d Decision) InWords() Decision {
	d.Word(message.Today, nil)
	return d
}

// Word renders the messages in d, if it has any, with the wording of the catalog c. It uses s as a
// buffer and returns it.
func (d *Decision) Word(c message.Catalog, s []byte) []byte {
	if !text(d.Sentence).IsMessage() {
		return s // then the cause is plain text too, even if it looks like a message
	}
	s = c.Append(s[:0], text(d.Sentence), (*decisionPlaceholders)(d))
	d.Sentence = string(s)
	if why := text(d.Cause.Detail); why.IsMessage() {
		s = c.Append(s[:0], why, nil)
		d.Cause.Detail = string(s)
	}
	return s
}

// decisionPlaceholders fills the named placeholders in the sentence of a decision from the decision's
// fields.
type decisionPlaceholders Decision

func (d *decisionPlaceholders) Fill(s []byte, name string, c message.Catalog) []byte {
	switch name {
	case "path":
		return append(s, d.Path...)
	case "node":
		return append(s, d.Node...)
	case "cause":
		return append(s, d.Cause.Path...)
	case "why":
		return c.Append(s, text(d.Cause.Detail), nil)
	case "because":
		return c.Append(s, d.Cause.Because(), nil)
	case "origin":
		return c.Append(s, describeGroupCause(d.Cause), d)
	case "ended":
		return c.Append(s, d.Cause.endedOrFailed(), nil)
	case "delay":
		if d.Delay > 0 {
			return append(s, d.Delay.String()...)
		}
		return s
	case "before":
		return (*budgetPlaceholders)(&d.Before).appendDescription(c, s)
	case "after":
		return (*budgetPlaceholders)(&d.After).appendDescription(c, s)
	}
	return s
}

// budgetPlaceholders fills the named placeholders in the description of a Budget.
type budgetPlaceholders Budget

func (b *budgetPlaceholders) appendDescription(c message.Catalog, s []byte) []byte {
	return c.Append(s, newMessage("budget"), b)
}

func (b *budgetPlaceholders) Fill(s []byte, name string, _ message.Catalog) []byte {
	switch name {
	case "used":
		return strconv.AppendInt(s, int64(b.Used), 10)
	case "max":
		return strconv.AppendInt(s, int64(b.Max), 10)
	case "period":
		return append(s, b.Period.String()...)
	case "held":
		if b.Held > 0 {
			return strconv.AppendInt(s, int64(b.Held), 10)
		}
	}
	return s
}

// Because returns why an operator's command, an edit or a start happened.
func (c Cause) Because() message.Text {
	switch {
	case c.Kind == CauseOperator:
		return newMessage("asked", text(c.Detail))
	case c.Kind == CauseUpdate:
		return newMessage("new-spec", text(c.Detail))
	case c.Detail != "":
		return text(c.Detail)
	}
	return text(c.Kind)
}

// describeGroupCause names the cause of a group restart.
func describeGroupCause(c Cause) text {
	switch c.Kind {
	case CauseOperator, CauseUpdate, CauseRevert, CauseRetry:
		return newMessage("origin.asked")
	case CauseDependency:
		return newMessage("origin.after")
	}
	return newMessage("origin")
}

// endedOrFailed returns the verb for what a child did to make its supervisor restart it or give up.
func (c Cause) endedOrFailed() text {
	if c.Kind == CauseShutdown {
		return newMessage("ended")
	}
	return newMessage("failed")
}
