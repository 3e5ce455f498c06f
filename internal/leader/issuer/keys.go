package issuer

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/site"
)

// This file encodes, decodes and checks keys and certificates.

func newKey() (crypto.Signer, error) { return ecdsa.GenerateKey(elliptic.P256(), rand.Reader) }

func encodeKey(key crypto.Signer) ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(key)
	return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), err
}

func sealKey(cluster Cluster, name string, key crypto.Signer, public string) (*fsm.SiteKey, error) {
	der, err := x509.MarshalECPrivateKey(key.(*ecdsa.PrivateKey))
	if err != nil {
		return nil, err
	}
	sealed, err := cluster.SealValue(name, der)
	return &fsm.SiteKey{Private: sealed, Public: public}, err
}

func openKey(cluster Cluster, stored fsm.SiteKey) (crypto.Signer, error) {
	der, err := cluster.OpenValue(stored.Private)
	if err != nil {
		return nil, err
	}
	return x509.ParseECPrivateKey(der)
}

// ParseLeaf returns the first certificate of a pair, if it belongs to the pair's key.
func ParseLeaf(pair site.KeyPair) (*x509.Certificate, error) {
	switch text := string(pair); {
	case !strings.Contains(text, "PRIVATE KEY-----"):
		return nil, errors.New("it has no private key in PEM format; it must have the key and the certificate chain")
	case !strings.Contains(text, "-----BEGIN CERTIFICATE-----"):
		return nil, errors.New("it has no certificate in PEM format; it must have the key and the certificate chain")
	}
	parsed, err := tls.X509KeyPair(pair, pair)
	if err != nil {
		return nil, errors.New(strings.TrimPrefix(err.Error(), "tls: "))
	}
	return parsed.Leaf, nil
}

// checkPair is like ParseLeaf, and also checks that the certificate is for all the hosts, and has not expired.
func checkPair(pair site.KeyPair, hosts []string, now time.Time) (*x509.Certificate, error) {
	leaf, err := ParseLeaf(pair)
	if err != nil {
		return nil, err
	}
	if now.After(leaf.NotAfter) {
		return nil, fmt.Errorf("its certificate expired on %s", leaf.NotAfter.Format(time.DateOnly))
	}
	if len(leaf.DNSNames) == 0 {
		return nil, errors.New("its certificate has no host as a subject alternative name (SAN), and clients ignore the common name")
	}
	for _, host := range hosts {
		if !slices.ContainsFunc(leaf.DNSNames, func(name string) bool {
			return strings.EqualFold(name, host) || strings.EqualFold(name, site.WildcardOf(host))
		}) {
			return nil, fmt.Errorf("its certificate is for %q, and not for %s", leaf.DNSNames[:min(len(leaf.DNSNames), 5)], host)
		}
	}
	return leaf, nil
}
