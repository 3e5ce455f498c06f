package fsm

import (
	"slices"
	"time"

	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/message"
)

// This file builds the texts that are stored in the state, as package supervisor does for trees. They
// are stored as messages: an id and its arguments. A stored text may also be a whole sentence. Readers always
// get the current wording of a message.

// text is a message or plain text. Use plainText for strings that come from outside this package.
type text = message.Text

func newMessage(id string, args ...text) text { return message.New(id, args...) }

func plainText[S ~string](s S) text { return message.Plain(s) }

func numberText(n int) text { return message.Number(n) }

func durationText(d time.Duration) text { return text(d.String()) }

func refusalError(id string, args ...text) error { return message.Refuse(tree.ErrRefused, id, args...) }

// storedText returns a text in the form in which the state stores it.
func (s *state) storedText(what text) string {
	if s.oldRulesStoreSentences() {
		return message.First.Words(what)
	}
	return string(what)
}

// InWords returns the record with readable sentences.
func (r Record) InWords() Record {
	r.Sentence = message.Today.Words(text(r.Sentence))
	if r.Decision != nil {
		d := r.Decision.InWords()
		r.Decision, r.Sentence = &d, d.Sentence
	}
	return r
}

// InWords returns the result with readable sentences in its decisions. Apply returns decisions in their
// stored form.
func (r Result) InWords() Result {
	r.Decisions = slices.Clone(r.Decisions)
	for i, d := range r.Decisions {
		r.Decisions[i] = d.InWords()
	}
	return r
}
