package issuer

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/mholt/acmez/v3"
	"github.com/mholt/acmez/v3/acme"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
)

const requestTimeout = 30 * time.Second

// ACME is the Authority for servers that speak RFC 8555.
type ACME struct{}

// Obtain implements Authority.
func (ACME) Obtain(ctx context.Context, order Order) ([]byte, error) {
	if order.Directory == site.LetsEncrypt && isReserved(order.Host) {
		return nil, errors.New("no public CA issues certificates for this name; use a domain that you own, or a name that ends in .test or .internal")
	}
	client, transport := newClient(order)
	defer transport.CloseIdleConnections()
	chain, err := runOrder(ctx, client, order)
	if err != nil {
		return nil, explainFailure(err, transport.retryAt)
	}
	return chain, nil
}

// accountError is an error in finding or creating the account.
type accountError struct{ error }

// Unwrap is for package errors.
func (e accountError) Unwrap() error { return e.error }

// explainFailure shortens an error of acmez, and puts its kind first, for site.AdviceAfter. retryAt may be zero.
func explainFailure(err error, retryAt time.Time) error {
	problem, isProblem := errors.AsType[acme.Problem](err)
	_, isUnreachable := errors.AsType[*url.Error](err)
	_, isAboutAccount := errors.AsType[accountError](err)
	if problem.Detail != "" {
		err = fmt.Errorf("the CA says: %s", problem.Detail)
	}
	switch {
	case problem.Type == acme.ProblemTypeRateLimited && strings.Contains(problem.Detail, "/unpause"): // a pause has no type of its own
		return &RefusedError{fmt.Errorf("%s: %w", site.NamePaused, err), retryAt}
	case problem.Type == acme.ProblemTypeRateLimited:
		return &RefusedError{fmt.Errorf("%s: %w", site.RateLimited, err), retryAt}
	case isUnreachable, problem.Type == acme.ProblemTypeServerInternal, isAboutAccount && !isProblem:
		err = fmt.Errorf("%s: %w", site.CAUnavailable, err)
	case isAboutAccount:
		err = fmt.Errorf("%s: %w", site.AccountRefused, err)
	case problem.Type == acme.ProblemTypeCAA, problem.Type == acme.ProblemTypeRejectedIdentifier:
		err = fmt.Errorf("%s: %w", site.NameRefused, err)
	}
	if !retryAt.IsZero() {
		return &RefusedError{err, retryAt}
	}
	return err
}

// isReserved reports whether a host cannot belong to anybody (RFC 2606). Examples and tests use such names, and must not
// cause requests to the default CA.
func isReserved(host string) bool {
	return !strings.Contains(host, ".") || site.IsInDomains(host, []string{"example", "invalid", "local", "example.com", "example.net", "example.org"})
}

func runOrder(ctx context.Context, client *acmez.Client, order Order) ([]byte, error) {
	wanted := acme.Account{PrivateKey: order.Account, TermsOfServiceAgreed: true}
	if order.Settings.Email != "" {
		wanted.Contact = []string{"mailto:" + order.Settings.Email}
	}
	account, err := findOrCreateAccount(ctx, client, wanted, order)
	if err != nil {
		return nil, accountError{err}
	}
	if len(wanted.Contact) > 0 && !slices.Equal(account.Contact, wanted.Contact) {
		wanted.Location = account.Location
		_, _ = client.UpdateAccount(ctx, wanted) // the order does not depend on the contact
	}
	csr, err := acmez.NewCSR(order.Key, []string{order.Host})
	if err != nil {
		return nil, err
	}
	parameters, err := acmez.OrderParametersFromCSR(account, csr)
	if err != nil {
		return nil, err
	}
	if directory, err := client.GetDirectory(ctx); err == nil && directory.RenewalInfo != "" {
		parameters.Replaces = order.Replaces
	}
	chains, err := client.ObtainCertificate(ctx, parameters)
	if err != nil {
		return nil, err
	}
	if len(chains) == 0 {
		return nil, errors.New("the CA has sent no certificate")
	}
	return chains[0].ChainPEM, nil
}

func findOrCreateAccount(ctx context.Context, client *acmez.Client, wanted acme.Account, order Order) (acme.Account, error) {
	if id := order.Settings.EABKeyID; id != "" {
		if account, err := client.GetAccount(ctx, wanted); err == nil { // some CAs accept a binding only once
			return account, nil
		}
		binding := acme.EAB{KeyID: id, MACKey: base64.RawURLEncoding.EncodeToString(order.EABKey)}
		if err := wanted.SetExternalAccountBinding(ctx, client.Client, binding); err != nil {
			return wanted, err
		}
	}
	return client.NewAccount(ctx, wanted) // for a known key, the CA returns the existing account
}

// RenewalWindow implements Authority.
func (ACME) RenewalWindow(ctx context.Context, order Order) (Window, bool) {
	client, transport := newClient(order)
	defer transport.CloseIdleConnections()
	info, err := client.GetRenewalInfo(ctx, order.Replaces)
	return Window{info.SuggestedWindow.Start, info.SuggestedWindow.End, info.SelectedTime}, err == nil && info.HasWindow()
}

func newClient(order Order) (*acmez.Client, *caTransport) {
	config := new(tls.Config)
	if order.Settings.ACMERoot != "" {
		system, _ := x509.SystemCertPool() // nil if the machine has no roots
		config.RootCAs = cmp.Or(system, x509.NewCertPool())
		config.RootCAs.AppendCertsFromPEM([]byte(order.Settings.ACMERoot))
	}
	transport := &caTransport{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: config}}
	return &acmez.Client{
		Client:           &acme.Client{Directory: order.Directory, UserAgent: "selfware", HTTPClient: &http.Client{Transport: transport, Timeout: requestTimeout}},
		ChallengeSolvers: map[string]acmez.Solver{acme.ChallengeTypeHTTP01: statelessSolver{}},
	}, transport
}

// caTransport remembers the Retry-After of a refusal, which acmez does not return. Only one goroutine may use it.
type caTransport struct {
	*http.Transport
	retryAt time.Time
}

// RoundTrip implements http.RoundTripper.
func (t *caTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := t.Transport.RoundTrip(r)
	if err != nil || answer.StatusCode < http.StatusBadRequest {
		return answer, err
	}
	value := answer.Header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(value, 10, 31); err == nil {
		t.retryAt = time.Now().Add(time.Duration(seconds) * time.Second)
	} else if at, err := http.ParseTime(value); err == nil {
		t.retryAt = at
	}
	return answer, nil
}

// statelessSolver has nothing to do, because every node answers every challenge.
type statelessSolver struct{}

// Present implements acmez.Solver.
func (statelessSolver) Present(context.Context, acme.Challenge) error { return nil }

// CleanUp implements acmez.Solver.
func (statelessSolver) CleanUp(context.Context, acme.Challenge) error { return nil }

// newAccount returns a new key for an account, with its thumbprint.
func newAccount(cluster Cluster) (*fsm.SiteKey, error) {
	key, err := newKey()
	if err != nil {
		return nil, err
	}
	thumbprint, err := (&acme.Account{PrivateKey: key}).Thumbprint()
	if err != nil {
		return nil, err
	}
	return sealKey(cluster, "acme account", key, thumbprint)
}
