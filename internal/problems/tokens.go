package problems

import (
	"slices"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm/naming"
	"github.com/selfware/selfware/internal/problems/grantterms"
	"github.com/selfware/selfware/tree/message"
	"github.com/selfware/selfware/view"
)

const (
	// tokenWarning is how long before its expiry a token is listed.
	tokenWarning = 14 * 24 * time.Hour
	// tokenInUse is how long a token counts as in use after a request. Some teams deploy only once a month.
	tokenInUse = 60 * 24 * time.Hour
)

// checkTokens reports the tokens that are in use and will expire soon.
func (s *survey) checkTokens() {
	for _, g := range s.v.Access().Grants {
		isInUse := g.Hash != nil && !g.Unused && s.now-g.Used < tokenInUse
		left := g.Until - s.now
		if !isInUse || left <= 0 || left > tokenWarning || !naming.IsVisible(s.r.Tree, g.Tree) {
			continue
		}
		severity := view.Watch
		if s.knownLifetime(g).Truncate(time.Second) <= tokenWarning {
			severity = view.Note // a warning would begin with its first use, and renewing the token would not end it
		}
		s.addFinding(view.TokenExpiring, g.Name, severity, 0, func(f *finding) {
			f.Headline = "the token of " + g.Name + " expires in " + view.Span(left)
			f.Cause = "it is in use, and its requests will be refused when it has expired"
			f.addRemedies(renewTokenRemedy(g), commandRemedy("Remove it if it is no longer needed", "access remove", g.Name))
		})
	}
}

// knownLifetime returns the time from the creation of a token to its expiry. A token from below level 5 does not store
// that time, so it comes from the events. If the token's event has been dropped, the result is a lower bound.
func (s *survey) knownLifetime(g access.Grant) time.Duration {
	if g.Lifetime > 0 {
		return g.Lifetime
	}
	name, role := message.Plain(g.Name), message.Plain(g.Role.String())
	granted := message.New("access.granted", name, role, message.Plain(g.Tree), message.Plain(g.By))
	created := g.Used
	for _, r := range slices.Backward(s.v.StoredRecords()) {
		created = min(created, r.Time)
		if r.Sentence == string(granted) {
			break
		}
	}
	return g.Until - created
}

// renewTokenRemedy returns the command that replaces a token by a token with the same rights and the same lifetime.
func renewTokenRemedy(g access.Grant) view.Remedy {
	return view.Remedy{Text: "Create a new token; the old token stops working at once", Command: grantterms.Of(g).Command(g.Name)}
}
