package view

import (
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/operator/cmdline"
)

const (
	// tokenWarning is how long before its expiry a token is listed.
	tokenWarning = 14 * 24 * time.Hour
	// tokenInUse is how long a token counts as in use after a request. Some teams deploy only once a month.
	tokenInUse = 60 * 24 * time.Hour
	// shortLifetime is the longest lifetime of a token that is meant to expire, such as a login for one working day.
	shortLifetime = 24 * time.Hour
)

// checkTokens reports the tokens that are in use and will expire soon.
func (s *survey) checkTokens() {
	for _, g := range s.v.Access().Grants {
		isInUse := g.Hash != nil && !g.Unused && s.now-g.Used < tokenInUse
		left := g.Until - s.now
		if !isInUse || left <= 0 || left > tokenWarning || !isVisible(s.r.Tree, g.Tree) {
			continue
		}
		severity := Watch
		if g.Lifetime > 0 && g.Lifetime <= shortLifetime {
			severity = Note
		}
		s.addFinding(TokenExpiring, g.Name, severity, 0, func(f *finding) {
			f.Headline = "the token of " + g.Name + " expires in " + Span(left)
			f.Cause = "it is in use, and its requests will be refused when it has expired"
			f.addRemedies(renewTokenRemedy(g), commandRemedy("Remove it if it is no longer needed", "access remove", g.Name))
		})
	}
}

// renewTokenRemedy returns the command that replaces a token by a token with the same rights.
func renewTokenRemedy(g access.Grant) Remedy {
	flags := []string{"--role=" + g.Role.String()}
	if g.Tree != "" {
		flags = append(flags, "--tree="+g.Tree)
	}
	if g.As != "" {
		flags = append(flags, "--as="+g.As)
	}
	for _, host := range g.Hosts {
		flags = append(flags, "--url="+host)
	}
	command := cmdline.FormatWithFlags("access add", []string{g.Name}, append(flags, "--for=90d", "--print")...)
	return Remedy{Text: "Create a new token; the old token stops working at once", Command: command}
}
