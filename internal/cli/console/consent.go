package console

import (
	"errors"
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/view"
)

// This file asks the user about the risks of a command, and confirms them to the leader. A person is asked, a script needs --yes,
// and --safe refuses. Each risk is shown once, whether the command has found it beforehand or the leader has refused the request for it.

// maxConsentAttempts limits how often a change is sent while its risks keep changing.
const maxConsentAttempts = 5

// Consent remembers the risks that the user of one command has accepted.
type Consent struct {
	c        *cli.Context
	question string
	// Label, if set, returns what to print in front of a risk of a tree, such as the name of its file.
	Label func(tree string) string

	accepted risk.List
	// confirmed has the risks that the leader has asked about. A first attempt confirms none, because a leader of version 0.9
	// does not know the parameter.
	confirmed []view.Risk
}

// NewConsent returns a Consent that asks a person this question.
func NewConsent(c *cli.Context, question string) *Consent { return &Consent{c: c, question: question} }

// Ask prints the risks that have not been accepted yet. It returns an error unless the command may go on.
func (s *Consent) Ask(risks risk.List) error {
	risks = slices.DeleteFunc(slices.Clone(risks), s.accepted.Has)
	for _, r := range risks {
		label := ""
		if s.Label != nil {
			label = s.Label(r.Tree) + ": "
		}
		fmt.Fprintln(s.c.App.ErrWriter, label+FormatRisk(r))
	}
	switch {
	case len(risks) == 0:
	case s.c.Bool("safe"):
		return errors.New("--safe refuses the changes above, so nothing was applied; if you mean them, deploy once with --yes instead of --safe")
	case ShouldPrompt(s.c):
		if err := Confirm(s.c, s.question); err != nil {
			return err
		}
	case s.c.Bool("yes") || len(risks.KeepHarmful()) == 0:
	case s.c.Command.Name == "apply":
		return errors.New("the changes above can lose data or open something, so nothing was applied; if you mean them, deploy once with --yes")
	default:
		return errors.New("the changes above can lose data or open something, so nothing was changed; if you mean them, add --yes")
	}
	s.Accept(risks)
	return nil
}

// Accept records risks that the user has agreed to as part of another question.
func (s *Consent) Accept(risks risk.List) { s.accepted.Add(risks...) }

// Send calls change. If the leader wants a confirmation, Send asks the user, and calls change again with a client that confirms.
func (s *Consent) Send(cl *client.Client, change func(*client.Client) (apitype.Done, error)) (apitype.Done, error) {
	for attempt := 1; ; attempt++ {
		done, err := change(cl.Confirm(s.confirmed))
		refusal, needsConfirmation := errors.AsType[*client.UnconfirmedError](err)
		switch {
		case !needsConfirmation:
			return done, err
		case attempt == maxConsentAttempts:
			return done, errors.New("the risks of this change keep changing, so nothing was changed; try again")
		}
		if err := s.Ask(refusal.Risks); err != nil {
			return done, err
		}
		s.confirmed = refusal.Risks
	}
}

// SendWithConsent is Consent.Send for a command that knows no risks beforehand.
func SendWithConsent(c *cli.Context, cl *client.Client, change func(*client.Client) (apitype.Done, error)) (apitype.Done, error) {
	return NewConsent(c, "Continue?").Send(cl, change)
}

// FormatRisk returns the line for a risk.
func FormatRisk(r view.Risk) string { return "warning: " + show.Clean(r.String()) }
