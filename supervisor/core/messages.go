package core

import (
	"time"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file builds the texts of decisions and errors. They are messages: an id and its arguments
// (package message). A tree stores the messages, and renders them only when they are read. A stored text
// may also be a whole sentence. Readers always get the current wording of a message.

// text is a message or plain text. Convert a string to it directly only if the string cannot begin with
// the mark of a message: paths, our own names, numbers. Use plainText for all other strings.
type text = message.Text

func newMessage(id string, args ...text) text { return message.New(id, args...) }

func plainText[S ~string](s S) text { return message.Plain(s) }

func numberText(n int) text { return message.Number(n) }

func durationText(d time.Duration) text { return text(d.String()) }

// refusalError returns an ErrRefused whose reason is the message with this id.
func refusalError(id string, args ...text) error { return message.Refuse(tree.ErrRefused, id, args...) }

// specError returns the error of an invalid spec.
func specError(id string, args ...text) error { return message.Refuse(nil, id, args...) }

// renderText returns t in the current wording.
func renderText(t text) string { return message.Today.Words(t) }

// textToStore returns a text in the form in which the state stores it.
func (env *stepEnv) textToStore(what text) string {
	if env.oldRulesStoreSentences() {
		return message.First.Words(what)
	}
	return string(what)
}

// operatorCause returns the cause of a decision that an operator asked for.
func operatorCause(who string) tree.Cause {
	return tree.Cause{Kind: tree.CauseOperator, Detail: string(plainText(who))}
}

// updateCause returns the cause of a decision that follows from an update. by names who began the update.
func updateCause(by string) tree.Cause {
	return tree.Cause{Kind: tree.CauseUpdate, Detail: string(plainText(by))}
}

func describeRequester(by, why string) text { return message.Asked(plainText(by), plainText(why)) }
