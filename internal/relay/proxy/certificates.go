package proxy

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"io"
	"net"
	"net/http"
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

// chooseCertificate is tls.Config.GetCertificate.
func (s *Server) chooseCertificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	name, _ := site.HostOfRequest(hello.ServerName)
	sites := s.sites.Load()
	h := sites.findHost(name)
	s.visits.recordVisit(h)
	if c := h.loadCertificate(); c != nil {
		return c, nil
	}
	if name == "" || net.ParseIP(hello.ServerName) != nil || sites.awaitsChallenge(h) {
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

// awaitsChallenge reports whether a host waits for its first certificate from an ACME server. h may be nil.
func (t *siteTable) awaitsChallenge(h *host) bool {
	isWaiting := h != nil && h.isAutomatic && h.certificate == nil
	return isWaiting && t.thumbprint != "" && t.settings.IssuerFor(h.routes[0].Host, false) != site.PrivateCA
}

// loadCertificate returns the host's certificate, or nil. h may be nil.
func (h *host) loadCertificate() *tls.Certificate {
	if h == nil || h.certificate == nil {
		return nil
	}
	parsed, err := h.certificate.parse()
	if err != nil {
		return nil
	}
	return &parsed
}

// serveChallenge answers a request that is a challenge for the proxy, or whose handshake has succeeded only for the sake of
// challenges. It reports whether it has answered. h may be nil.
func (s *Server) serveChallenge(w http.ResponseWriter, r *http.Request, sites *siteTable, h *host) bool {
	if token, found := strings.CutPrefix(r.URL.Path, challengePrefix); found && h != nil && h.isAutomatic {
		answerChallenge(w, token, sites.thumbprint)
		return true
	}
	s.visits.recordVisit(h)
	if r.TLS == nil || !sites.awaitsChallenge(h) || !strings.EqualFold(r.TLS.ServerName, h.routes[0].Host) {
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
