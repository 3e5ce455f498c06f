package proxy

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/site"
	"github.com/selfware/selfware/internal/base/textutil"
)

// This file chooses the certificate for a handshake, and answers the challenges of the CA.

const challengePrefix = "/.well-known/acme-challenge/"

// certificate is a key pair that is parsed when the first client needs it.
type certificate struct {
	pair  site.KeyPair
	parse func() (tls.Certificate, error)
}

// certifiedHost is the host that a client has asked for, as far as certificates are concerned. It is zero for an unknown host.
type certifiedHost struct {
	// name is the host for which the certificate is issued, which may be a wildcard.
	name        string
	certificate *certificate // nil if it has none
	// isAutomatic and isPerName are as in host.
	isAutomatic, isPerName bool
}

// findCertifiedHost returns the certifiedHost for the host name of a request. h has the routes of that name, and may be nil.
func (s *Server) findCertifiedHost(sites *siteTable, h *host, name string) certifiedHost {
	if h == nil {
		return certifiedHost{}
	}
	if !h.isPerName {
		return certifiedHost{name: h.routes[0].Host, certificate: h.certificate, isAutomatic: h.isAutomatic}
	}
	hasName := func(r *route) bool {
		state, _ := s.gates.LookUpName(r.Child(), site.NameInHost(name))
		return r.Secure && state != NameUnknown
	}
	if !slices.ContainsFunc(h.routes, hasName) {
		return certifiedHost{certificate: h.certificate, isPerName: true}
	}
	return certifiedHost{name: name, certificate: cmp.Or(sites.certificates[name], h.certificate), isAutomatic: true, isPerName: true}
}

// chooseCertificate is tls.Config.GetCertificate.
func (s *Server) chooseCertificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	name, _ := site.HostOfRequest(hello.ServerName)
	sites := s.sites.Load()
	h := s.findCertifiedHost(sites, sites.findHost(name), name)
	s.visits.recordVisit(h)
	if c := h.loadCertificate(); c != nil {
		return c, nil
	}
	if name == "" || net.ParseIP(hello.ServerName) != nil || h.isPerName || sites.awaitsChallenge(h) {
		return placeholderCertificate()
	}
	return nil, nil
}

// placeholderCertificate returns a self-signed certificate for load balancers that send no server name, and for CDNs that pass
// the first challenge on over HTTPS. It has no host name, so that scanners learn none.
var placeholderCertificate = sync.OnceValues(func() (*tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "selfware placeholder"}, NotBefore: time.Now().AddDate(0, 0, -1), NotAfter: time.Now().AddDate(10, 0, 0),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, err
})

// awaitsChallenge reports whether a host waits for its first certificate from an ACME server.
func (t *siteTable) awaitsChallenge(h certifiedHost) bool {
	isWaiting := h.isAutomatic && h.certificate == nil
	return isWaiting && t.thumbprint != "" && t.settings.IssuerFor(h.name, false) != site.PrivateCA
}

// loadCertificate returns the host's certificate, or nil.
func (h certifiedHost) loadCertificate() *tls.Certificate {
	if h.certificate == nil {
		return nil
	}
	parsed, err := h.certificate.parse()
	if err != nil {
		return nil
	}
	return &parsed
}

// serveChallenge answers a request that is a challenge for the proxy, or whose handshake has succeeded only for the sake of
// challenges. It reports whether it has answered.
func (s *Server) serveChallenge(w http.ResponseWriter, r *http.Request, sites *siteTable, h certifiedHost) bool {
	if token, found := strings.CutPrefix(r.URL.Path, challengePrefix); found && h.isAutomatic {
		answerChallenge(w, token, sites.thumbprint)
		return true
	}
	s.visits.recordVisit(h)
	if r.TLS == nil || !sites.awaitsChallenge(h) || !strings.EqualFold(r.TLS.ServerName, h.name) {
		return false
	}
	w.Header().Set("Connection", "close") // the next handshake may find the certificate
	http.Error(w, "This site has no certificate yet. Try again in a moment.", http.StatusServiceUnavailable)
	return true
}

// answerChallenge answers an HTTP-01 challenge of the CA (RFC 8555, section 8.3). The answer repeats the token, so the token
// must be base64url.
func answerChallenge(w http.ResponseWriter, token, thumbprint string) {
	isOdd := strings.ContainsFunc(token, func(r rune) bool { return !textutil.IsAlphanumeric(r) && r != '-' && r != '_' })
	if isOdd || token == "" || len(token) > 128 || thumbprint == "" {
		http.Error(w, "There is no such challenge.", http.StatusNotFound)
		return
	}
	w.Header().Set("Content-Type", "text/plain")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	_, _ = io.WriteString(w, token+"."+thumbprint) // the CA reports it if this fails
}
