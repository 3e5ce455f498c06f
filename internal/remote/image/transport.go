package image

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/wire/netmap"
)

// refusalError says why a request was not sent. The text follows "the registry HOST".
type refusalError struct{ text string }

func (e *refusalError) Error() string { return "the registry " + e.text }

// reach says from where an address can be reached. A registry may send its client only to addresses that reach as far as
// its own address, so that a registry on the internet cannot make this machine send requests into its private network.
type reach int

const (
	reachNowhere reach = iota // link-local addresses, and those at which clouds give a machine its credentials
	reachMachine
	reachPrivate
	reachPublic
)

// reachOf classifies an address.
func reachOf(address netip.Addr) reach {
	address = address.WithZone("").Unmap()
	isMetadata := slices.ContainsFunc(netmap.MetadataServices, func(p netip.Prefix) bool { return p.Contains(address) })
	switch {
	case address.IsLoopback():
		return reachMachine
	case !address.IsGlobalUnicast(), isMetadata:
		return reachNowhere
	case address.IsPrivate():
		return reachPrivate
	}
	return reachPublic
}

// registryTransport decides which requests may be sent for a registry: to the registry, to its token service, and to the
// servers to which it redirects.
type registryTransport struct {
	next     http.RoundTripper
	hostname string // of the registry
	loggedIn bool
	// lookUpHost returns the addresses of a name.
	lookUpHost func(ctx context.Context, network, host string) ([]netip.Addr, error)
}

// RoundTrip implements http.RoundTripper.
func (t registryTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	if err := t.checkDestination(req.Context(), req.URL.Hostname()); err != nil {
		return nil, err
	}
	// go-containerregistry falls back to plain HTTP for all private addresses. A token that needs no login is no secret.
	hasCredentials := t.loggedIn && (req.Header.Get("Authorization") != "" || req.Method == http.MethodPost)
	if hasCredentials && req.URL.Scheme != "https" && !isLoopback(req.URL.Hostname()) {
		return nil, &refusalError{"asks for a login without TLS; give it a certificate, or reach it through a tunnel on localhost"}
	}
	return t.next.RoundTrip(req)
}

// checkDestination refuses an IP address to which the registry may not send its client.
func (t registryTransport) checkDestination(ctx context.Context, host string) error {
	address, err := netip.ParseAddr(host)
	switch {
	case host == t.hostname:
		return nil
	case err != nil && isNumericHost(host), err == nil && reachOf(address) == reachNowhere:
		return forbiddenAddressError(host)
	case err != nil, reachOf(address) == reachPublic, t.isWithinReach(ctx, reachOf(address)):
		return nil
	}
	return &refusalError{fmt.Sprintf("sends its clients to the private address %s, but is not in such a network itself; "+
		"configure it with host names for its token service and its storage, %s", address.WithZone(""), pullWithDockerHint)}
}

// isWithinReach reports whether all addresses of the registry reach at most as far as limit.
func (t registryTransport) isWithinReach(ctx context.Context, limit reach) bool {
	if isLoopback(t.hostname) {
		return true
	}
	shared := netip.MustParsePrefix("100.64.0.0/10") // VPNs such as Tailscale use it
	addresses, err := t.lookUpHost(ctx, "ip", t.hostname)
	return err == nil && !slices.ContainsFunc(addresses, func(a netip.Addr) bool {
		return reachOf(a) > limit && (limit < reachPrivate || !shared.Contains(a.Unmap()))
	})
}

// isNumericHost reports whether a proxy may take a host for an IPv4 address, as inet_aton(3) does with 0x7f.1.
func isNumericHost(host string) bool {
	isNumeric, _ := regexp.MatchString(`(?i)(^|\.)([0-9]+|0x[0-9a-f]+)\.?$`, host) // the pattern is valid
	return isNumeric
}

func forbiddenAddressError(host string) error {
	return &refusalError{fmt.Sprintf("sends its clients to %.100q, which may be a link-local address or the metadata service of a cloud, "+
		"and is never contacted; correct the addresses of its token service and its storage", host)}
}

// refuseMetadataAddress is for net.Dialer.Control. It sees the address to which a name resolves, before any packet is sent.
func refuseMetadataAddress(_, address string, _ syscall.RawConn) error {
	parsed, err := netip.ParseAddrPort(address)
	if err != nil || reachOf(parsed.Addr()) == reachNowhere {
		return forbiddenAddressError(address)
	}
	return nil
}

func isLoopback(host string) bool {
	address, err := netip.ParseAddr(host)
	return err == nil && address.IsLoopback() || host == "localhost" || strings.HasSuffix(host, ".localhost")
}

func hostnameOf(host string) string { return (&url.URL{Host: host}).Hostname() }

// connectionPool has a transport for each server of a registry, because each server may have its own certificates.
type connectionPool struct {
	registry        string   // with the port, if the name of the image has one
	certificateDirs []string // see listCertificateDirs

	mu         sync.Mutex
	transports map[string]*http.Transport // by the scheme and the host
	// unusable has the errors of the files in certificateDirs that were left out.
	unusable []error
}

// RoundTrip implements http.RoundTripper.
func (p *connectionPool) RoundTrip(req *http.Request) (*http.Response, error) {
	return p.transportFor(req).RoundTrip(req)
}

func (p *connectionPool) transportFor(req *http.Request) *http.Transport {
	p.mu.Lock()
	defer p.mu.Unlock()
	key := req.URL.Scheme + "://" + req.URL.Host
	if known := p.transports[key]; known != nil {
		return known
	}
	dialer := &net.Dialer{Timeout: 30 * time.Second, KeepAlive: 30 * time.Second}
	// The user has chosen the registry and the proxy, so these may have any address.
	if proxy, _ := http.ProxyFromEnvironment(req); proxy == nil && req.URL.Hostname() != hostnameOf(p.registry) {
		dialer.Control = refuseMetadataAddress
	}
	var config *tls.Config
	if req.URL.Scheme == "https" {
		var unusable []error
		config, unusable = loadCertificates(p.certificateDirs, p.registry, req.URL.Host)
		p.unusable = append(p.unusable, unusable...)
	}
	if p.transports == nil {
		p.transports = make(map[string]*http.Transport)
	}
	p.transports[key] = &http.Transport{
		Proxy: http.ProxyFromEnvironment, DialContext: dialer.DialContext, TLSClientConfig: config, ForceAttemptHTTP2: true,
		IdleConnTimeout: 90 * time.Second, TLSHandshakeTimeout: 10 * time.Second,
	}
	return p.transports[key]
}

// firstUnusableFile returns the error of a certificate or a key that was left out, or nil.
func (p *connectionPool) firstUnusableFile() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return errors.Join(p.unusable[:min(len(p.unusable), 1)]...)
}
