package proxy

import (
	"crypto/tls"
	"io"
	"net/http"
	"strings"

	"github.com/selfware/selfware/internal/https/site"
	"github.com/selfware/selfware/internal/textutil"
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
	host, _ := site.HostOfRequest(hello.ServerName)
	return s.sites.Load().findHost(host).loadCertificate(), nil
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

// serveChallenge answers a request if it is a challenge for the proxy, and reports whether it was. h may be nil.
func (s *Server) serveChallenge(w http.ResponseWriter, r *http.Request, sites *siteTable, h *host) bool {
	token, found := strings.CutPrefix(r.URL.Path, challengePrefix)
	if !found || h == nil || !h.isAutomatic || r.TLS != nil {
		return false
	}
	answerChallenge(w, token, sites.thumbprint)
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
