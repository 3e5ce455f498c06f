package api

import (
	"context"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"net/netip"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
)

// This file changes the settings for all URLs.

type urlSettingsInput struct {
	Written
	Body site.SettingsRequest
}

func (s *Server) setURLSettings(ctx context.Context, in *urlSettingsInput) (*answer[apitype.Done], error) {
	if err := in.Body.Validate(); err != nil {
		return nil, badRequest("cannot change the settings of sites: %v", err)
	}
	if root := in.Body.ACMERoot; root != "" && (strings.Contains(root, "PRIVATE KEY") || !x509.NewCertPool().AppendCertsFromPEM([]byte(root))) {
		return nil, badRequest("cannot change the settings of sites: the root of the ACME server must be a certificate in PEM format, without a key")
	}
	change := fsm.SitesChange{Settings: &in.Body.Settings}
	if in.Body.EABKey != "" {
		if in.Body.EABKeyID == "" {
			return nil, badRequest("cannot use the key for external account binding: it needs its ID; add --eab-key-id ID")
		}
		sealed, err := s.sealEABKey(in.Body.EABKey)
		if err != nil {
			return nil, err
		}
		change.EABKey = &sealed
	}
	plain, secure := in.Body.Ports()
	message := fmt.Sprintf("the settings are changed; sites are served on the ports %d and %d", plain, secure)
	return s.submitWithNote(ctx, in.Written, fsm.Command{Type: fsm.TypeSites, Sites: &change}, message, s.replacementNote(change.Settings))
}

// sealEABKey decodes and encrypts a key for external account binding. CAs use both alphabets of base64, with and without padding.
func (s *Server) sealEABKey(text string) (fsm.Sealed, error) {
	text = strings.TrimRight(strings.TrimSpace(text), "=")
	key, err := base64.RawURLEncoding.DecodeString(strings.NewReplacer("+", "-", "/", "_").Replace(text))
	if err != nil || len(key) == 0 {
		return fsm.Sealed{}, badRequest("cannot use the key for external account binding: it is not base64url; give only the HMAC key, as the CA shows it")
	}
	return s.cluster.SealValue("external account binding", key)
}

// replacementNote says how many certificates the next settings replace. It returns "" if they do not change the CA.
func (s *Server) replacementNote(next *site.Settings) string {
	var stored fsm.Sites
	var names map[string]string
	s.cluster.Machine().View(func(v fsm.View) {
		stored, names = v.Sites(), site.CertificateNames(v.Routes())
		for _, hosts := range v.HostsOfNames() {
			for _, host := range hosts {
				names[host] = host
			}
		}
	})
	if next.ACME == stored.Settings.ACME && next.ACMEInternal == stored.Settings.ACMEInternal {
		return ""
	}
	self, _ := netip.ParseAddrPort(s.cfg.Self.Address)
	count := 0
	for _, c := range stored.Certificates {
		if names[c.Host] == c.Host && len(c.Pair.Data) > 0 && c.Issuer != next.IssuerFor(c.Host, self.Addr().IsLoopback()) {
			count++
		}
	}
	switch count {
	case 0:
		return "no certificate will be replaced"
	case 1:
		return "1 certificate will be replaced, and is served until the new CA has issued another"
	}
	return fmt.Sprintf("%d certificates will be replaced, and each is served until the new CA has issued another", count)
}
