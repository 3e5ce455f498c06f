package client

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"

	"github.com/selfware/selfware/internal/base/certchain"
)

// tlsConfig returns the TLS configuration, or nil if connections are not encrypted.
func (c Config) tlsConfig() (*tls.Config, error) {
	if c.CA == nil {
		return nil, nil
	}
	roots := x509.NewCertPool()
	known := make(map[string]bool)
	for block, rest := pem.Decode(c.CA); block != nil; block, rest = pem.Decode(rest) {
		ca, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("cannot use the certificate of the cluster's CA: %w", err)
		}
		roots.AddCert(ca)
		known[string(ca.Raw)] = true
	}
	if len(known) == 0 {
		return nil, errors.New("cannot use the certificate of the cluster's CA: it is not in PEM format")
	}
	// The verification of the standard library would check the name, too.
	return &tls.Config{InsecureSkipVerify: true, VerifyConnection: func(state tls.ConnectionState) error {
		if err := verifyAPICertificate(state.PeerCertificates, roots); err != nil {
			return err
		}
		if ca := signerOf(state.PeerCertificates); c.NewCA != nil && ca != nil && !known[string(ca.Raw)] {
			c.NewCA(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Raw}))
		}
		return nil
	}}, nil
}

// signerOf returns the self-signed certificate in chain that has signed chain[0], or nil if there is
// none.
func signerOf(chain []*x509.Certificate) *x509.Certificate {
	i := slices.IndexFunc(chain, func(ca *x509.Certificate) bool {
		return ca.CheckSignatureFrom(ca) == nil && chain[0].CheckSignatureFrom(ca) == nil
	})
	if i < 0 {
		return nil
	}
	return chain[i]
}

// verifyAPICertificate checks that the server shows a certificate for the API, and that one of the roots
// has signed it, directly or through later CAs. Names and dates are not checked.
func verifyAPICertificate(chain []*x509.Certificate, roots *x509.CertPool) error {
	// Every node has a certificate for the cluster port, even a worker node, which must never see a credential.
	// Those that version 0.2 has issued are valid for servers too, so only the usage for clients tells them apart.
	if slices.Contains(chain[0].ExtKeyUsage, x509.ExtKeyUsageClientAuth) {
		return notAPIError{}
	}
	if err := certchain.Verify(chain, x509.VerifyOptions{Roots: roots, CurrentTime: chain[0].NotAfter}); err != nil {
		return ErrForeign
	}
	return nil
}

// ErrForeign is returned if a node's certificate is not from the known CA.
var ErrForeign = errors.New("it is a node of another cluster, or the cluster's keys were rotated: its certificate is not signed by the CA that is known here")

// notAPIError is an ErrForeign with a text of its own.
type notAPIError struct{}

func (notAPIError) Error() string {
	return "it shows a certificate for the cluster port, not for the API; use the API address of a node that is not a worker node"
}

func (notAPIError) Unwrap() error { return ErrForeign }
