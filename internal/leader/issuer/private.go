package issuer

import (
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
)

// This file is the private CA. People install its certificate in their browsers, so it is separate from the CA of the nodes,
// and its name constraints keep it from signing for other people's sites.

const (
	privateCALifetime   = 20 * 365 * day
	privateLeafLifetime = 90 * day
	// clockTolerance is how far a client's clock may be behind.
	clockTolerance = time.Hour
)

func parseCA(text string) (*x509.Certificate, error) {
	block, _ := pem.Decode([]byte(text))
	if block == nil {
		return nil, errors.New("the cluster has no private CA")
	}
	return x509.ParseCertificate(block.Bytes)
}

// permitsAll reports whether the CA with this certificate may sign for all the hosts.
func permitsAll(certificate string, hosts []string) bool {
	ca, err := parseCA(certificate)
	return err == nil && !slices.ContainsFunc(hosts, func(host string) bool { return !site.IsInDomains(host, ca.PermittedDNSDomains) })
}

// newPrivateCA returns a CA that may sign for the private domains and for the hosts. It keeps the key and the name of the
// previous CA unless the state key has changed, so that earlier certificates stay valid.
func newPrivateCA(cluster Cluster, previous fsm.SiteKey, stateKey uint64, hosts []string, now time.Time) (*fsm.SiteKey, error) {
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "selfware sites " + rand.Text()[:8]}, NotBefore: now.Add(-clockTolerance), NotAfter: now.Add(privateCALifetime),
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		PermittedDNSDomainsCritical: true, PermittedDNSDomains: site.PrivateDomains(),
		ExcludedIPRanges: []*net.IPNet{{IP: net.IPv4zero.To4(), Mask: net.CIDRMask(0, 32)}, {IP: net.IPv6zero, Mask: net.CIDRMask(0, 128)}},
	}
	for _, host := range hosts {
		if !site.IsInDomains(host, template.PermittedDNSDomains) {
			template.PermittedDNSDomains = append(template.PermittedDNSDomains, strings.TrimPrefix(host, "*."))
		}
	}
	key, err := newKey()
	if was, unknown := parseCA(previous.Public); unknown == nil && previous.Private.Key == stateKey {
		template.Subject = was.Subject
		key, err = openKey(cluster, previous)
	}
	if err != nil {
		return nil, err
	}
	certificate, err := signCertificate(template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	return sealKey(cluster, "private ca", key, string(certificate))
}

// signPrivately returns a certificate of the CA whose key is order.Account.
func signPrivately(caCertificate string, order Order, now time.Time) ([]byte, error) {
	ca, err := parseCA(caCertificate)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		DNSNames: []string{order.Host}, NotBefore: now.Add(-clockTolerance), NotAfter: now.Add(privateLeafLifetime),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	return signCertificate(template, ca, order.Key.Public(), order.Account)
}

func signCertificate(template, parent *x509.Certificate, public crypto.PublicKey, signer crypto.Signer) ([]byte, error) {
	der, err := x509.CreateCertificate(rand.Reader, template, parent, public, signer)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), err
}
