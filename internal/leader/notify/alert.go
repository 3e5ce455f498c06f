package notify

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"github.com/selfware/selfware/tree/message"
	"github.com/selfware/selfware/view"
)

const (
	// maxTextLength limits each text in an alert.
	maxTextLength = 512
	// maxShortHeadline limits the headline of an alert that the receiver has rejected.
	maxShortHeadline = 120
)

// Alert is the description of a problem that is sent to a receiver.
type Alert struct {
	ID       string    `json:"id"` // the same in the firing and in the resolved message
	Kind     string    `json:"kind"`
	Path     string    `json:"path,omitempty"`
	Node     string    `json:"node,omitempty"`
	Headline string    `json:"headline"`
	Cause    string    `json:"cause,omitempty"`
	Command  string    `json:"command,omitempty"`
	Since    time.Time `json:"since"`
	Ended    time.Time `json:"ended,omitzero"`
}

func alertID(p *view.Problem) string {
	sum := sha256.Sum256([]byte(p.ID))
	return hex.EncodeToString(sum[:8])
}

// newAlert describes a problem. firstSeen is used if the problem does not say when it began.
func newAlert(p *view.Problem, firstSeen, now time.Time) Alert {
	a := Alert{
		ID: alertID(p), Kind: string(p.Kind), Path: message.Clip(p.Path, maxTextLength), Node: p.Node,
		Headline: message.Clip(p.Headline, maxTextLength), Cause: message.Clip(p.Cause, maxTextLength), Since: p.Since.UTC(),
	}
	if a.Since.IsZero() || a.Since.After(now) {
		a.Since = firstSeen.UTC()
	}
	for _, r := range p.Remedies {
		if a.Command == "" && len(r.Command) <= maxTextLength {
			a.Command = r.Command
		}
	}
	return a
}

// shortened returns the alert without its cause and its command.
func (a Alert) shortened() Alert {
	a.Headline, a.Cause, a.Command = message.Clip(a.Headline, maxShortHeadline), "", ""
	return a
}

// TestAlert returns an alert for testing a receiver. It is never resolved; Alertmanager lets it expire.
func TestAlert(by string, now time.Time) Alert {
	return newAlert(&view.Problem{ID: now.String(), Kind: "test", Headline: "this is a test, nothing is wrong", Cause: "sent by " + by}, now, now)
}
