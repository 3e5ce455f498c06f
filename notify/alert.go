package notify

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"github.com/selfware/selfware/tree/message"
	"github.com/selfware/selfware/view"
)

// maxText is the length of each text of an alert.
const maxText = 512

// Alert is what is told of a problem.
type Alert struct {
	ID       string    `json:"id"` // the same at its beginning and its end
	Kind     string    `json:"kind"`
	Path     string    `json:"path,omitempty"`
	Node     string    `json:"node,omitempty"`
	Headline string    `json:"headline"`
	Cause    string    `json:"cause,omitempty"`
	Command  string    `json:"command,omitempty"`
	Since    time.Time `json:"since"`
	Ended    time.Time `json:"ended,omitzero"`
}

func idOf(p *view.Problem) string {
	sum := sha256.Sum256([]byte(p.ID))
	return hex.EncodeToString(sum[:8])
}

func alertOf(p *view.Problem, now time.Time) Alert {
	a := Alert{
		ID: idOf(p), Kind: string(p.Kind), Path: message.Clip(p.Path, maxText), Node: p.Node,
		Headline: message.Clip(p.Headline, maxText), Cause: message.Clip(p.Cause, maxText), Since: p.Since.UTC(),
	}
	if a.Since.IsZero() || a.Since.After(now) {
		a.Since = now.UTC()
	}
	for _, r := range p.Remedies {
		if a.Command == "" && len(r.Command) <= maxText {
			a.Command = r.Command
		}
	}
	return a
}

// TestAlert is for trying a receiver. Nothing ends it; Alertmanager lets it expire.
func TestAlert(by string, now time.Time) Alert {
	return alertOf(&view.Problem{ID: now.String(), Kind: "test", Headline: "this is a test, nothing is wrong", Cause: "sent by " + by}, now)
}
