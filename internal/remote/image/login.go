package image

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

// logIn finds out whether a registry speaks TLS and which login it wants. The transport that it returns adds that login to
// each request, and renews a token that has expired.
func logIn(ctx context.Context, repository name.Repository, login authn.Authenticator, base http.RoundTripper) (_ http.RoundTripper, scheme string, err error) {
	registry, scopes := repository.Registry, []string{repository.Scope(transport.PullScope)}
	challenge, err := transport.Ping(ctx, registry, base)
	if err != nil {
		return nil, "", err
	}
	scheme = "https"
	if challenge.Insecure {
		scheme = "http"
	}
	realm, err := url.Parse(challenge.Parameters["realm"])
	switch {
	case err != nil || !strings.EqualFold(challenge.Scheme, "bearer"):
	case realm.Scheme == "http" && !challenge.Insecure:
		return nil, "", &refusalError{"has TLS, but names a token service without TLS; configure it with an https:// address for that service"}
	case isIPAddress(realm.Hostname()) && realm.Host != registry.RegistryStr():
		// go-containerregistry refuses every token service at another private address, whereas base allows the safe ones.
		// So the library is given a login that fetches the tokens, and a token service that it accepts and never asks.
		service, err := name.NewRegistry(realm.Host)
		if err != nil {
			return nil, "", err
		}
		tokens := tokenService{ctx, service, login, base, scopes, challenge}
		first, err := tokens.Authorization()
		if err != nil {
			return nil, "", err
		}
		accepted := *challenge
		accepted.Parameters = maps.Clone(challenge.Parameters)
		accepted.Parameters["realm"] = "https://" + registry.RegistryStr()
		authorized, err := transport.FromToken(registry, tokens, base, &accepted, &transport.Token{Token: first.RegistryToken})
		return authorized, scheme, err
	}
	authorized, err := transport.NewWithContext(ctx, registry, login, base, scopes)
	return authorized, scheme, err
}

func isIPAddress(host string) bool {
	_, err := netip.ParseAddr(host)
	return err == nil
}

// tokenService exchanges a login for a new token each time that it is asked.
type tokenService struct {
	ctx       context.Context
	host      name.Registry
	login     authn.Authenticator
	transport http.RoundTripper
	scopes    []string
	challenge *transport.Challenge
}

// Authorization implements authn.Authenticator.
func (s tokenService) Authorization() (*authn.AuthConfig, error) {
	stored, err := authn.Authorization(s.ctx, s.login)
	if err != nil || stored.RegistryToken != "" {
		return stored, err
	}
	token, err := transport.Exchange(s.ctx, s.host, s.login, s.transport, s.scopes, s.challenge)
	if err != nil {
		return nil, err
	}
	return &authn.AuthConfig{RegistryToken: cmp.Or(token.AccessToken, token.Token)}, nil
}
