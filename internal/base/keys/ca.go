package keys

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/certchain"
)

// apiCertDays is how long a certificate for the API is valid. Some browsers refuse more than 825 days.
const apiCertDays = 800

var (
	// earliestTime and noExpiry are the validity period of certificates that must always be valid (RFC
	// 5280, section 4.1.2.5).
	earliestTime = time.Unix(0, 0).UTC()
	noExpiry     = time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC)
	// fixedVerifyTime replaces the current time when node certificates are verified, so that the result
	// does not depend on a clock.
	fixedVerifyTime = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
)

// CA signs the certificates of a cluster.
type CA struct {
	cert    *x509.Certificate
	private *ecdsa.PrivateKey
}

// NewCA creates a CA with a new key.
func NewCA(cluster string) (*CA, error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: "selfware cluster " + cluster},
		NotBefore: earliestTime, NotAfter: noExpiry,
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	if err != nil {
		return nil, fmt.Errorf("cannot make the CA: %w", err)
	}
	cert, err := x509.ParseCertificate(der)
	return &CA{cert: cert, private: private}, err
}

// ParseCA parses the results of CA.Certificate (DER) and CA.Private (PKCS#8).
func ParseCA(cert, private []byte) (*CA, error) {
	c, err := x509.ParseCertificate(cert)
	if err != nil {
		return nil, fmt.Errorf("cannot read the certificate of the CA: %w", err)
	}
	k, err := parsePrivateKey(private)
	if err != nil {
		return nil, fmt.Errorf("cannot read the key of the CA: %w", err)
	}
	if !c.IsCA || !k.PublicKey.Equal(c.PublicKey) {
		return nil, errors.New("cannot use the CA: its key and certificate do not belong together")
	}
	return &CA{cert: c, private: k}, nil
}

// Follow signs the certificate of next, the CA that replaces ca. A node that was offline during the
// rotation trusts only ca. It accepts certificates from next if its peer also presents the certificate
// that Follow returns.
func (ca *CA) Follow(next *CA) ([]byte, error) {
	template := *next.cert
	// Both CAs have the same name. Without the id of the signing key, OpenSSL takes the result for self-signed.
	template.SerialNumber, template.AuthorityKeyId = nil, ca.cert.SubjectKeyId
	der, err := x509.CreateCertificate(rand.Reader, &template, ca.cert, next.cert.PublicKey, ca.private)
	if err != nil {
		return nil, fmt.Errorf("cannot sign the next CA: %w", err)
	}
	return der, nil
}

// Certificate returns the certificate of the CA, in DER. Do not change it.
func (ca *CA) Certificate() []byte { return ca.cert.Raw }

// Private returns the private key of the CA (PKCS#8).
func (ca *CA) Private() ([]byte, error) { return x509.MarshalPKCS8PrivateKey(ca.private) }

// ForNode creates the certificate with which a node proves its id to other nodes. It never expires. Both
// ends of the cluster port verify it with NodeOf. It is not valid for a TLS server, so that no API
// client accepts it.
func (ca *CA) ForNode(public []byte, id string) ([]byte, error) {
	return ca.signCertificate(public, &x509.Certificate{
		DNSNames: []string{id}, NotBefore: earliestTime, NotAfter: noExpiry,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	})
}

// ForAPI creates a certificate for the API at the given names and addresses. It is valid until 800 days
// after now. It starts one day before now, to allow for clock skew.
func (ca *CA) ForAPI(public []byte, names []string, ips []netip.Addr, now time.Time) ([]byte, error) {
	template := &x509.Certificate{
		DNSNames: names, NotBefore: now.AddDate(0, 0, -1), NotAfter: now.AddDate(0, 0, apiCertDays),
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	for _, ip := range ips {
		if !ip.IsValid() {
			return nil, errors.New("cannot make a certificate: an address is missing")
		}
		template.IPAddresses = append(template.IPAddresses, ip.Unmap().AsSlice())
	}
	return ca.signCertificate(public, template)
}

func (ca *CA) signCertificate(public []byte, template *x509.Certificate) ([]byte, error) {
	k, err := parsePublicKey(public)
	if err != nil {
		return nil, err
	}
	if len(template.DNSNames)+len(template.IPAddresses) == 0 || slices.Contains(template.DNSNames, "") {
		return nil, errors.New("cannot make a certificate: a name is missing")
	}
	template.BasicConstraintsValid, template.KeyUsage = true, x509.KeyUsageDigitalSignature
	der, err := x509.CreateCertificate(rand.Reader, template, ca.cert, k, ca.private)
	if err != nil {
		return nil, fmt.Errorf("cannot make a certificate: %w", err)
	}
	return der, nil
}

// NodeOf verifies chain[0] and returns the id of the node that it belongs to. The current CA must have
// signed it, either directly or through the other certificates in chain (see CA.Follow), which are
// ordered newest first.
//
// cas holds CA certificates in DER. Only a self-signed certificate, which is the current CA, is trusted.
// The others merely link earlier CAs to it, and are ignored.
func NodeOf(chain []*x509.Certificate, cas [][]byte) (id string, err error) {
	if len(chain) == 0 {
		return "", errors.New("there is no certificate")
	}
	roots := x509.NewCertPool()
	for _, der := range cas {
		ca, err := x509.ParseCertificate(der)
		if err != nil {
			return "", fmt.Errorf("cannot read the certificate of the CA: %w", err)
		}
		if ca.CheckSignatureFrom(ca) == nil {
			roots.AddCert(ca)
		}
	}
	err = certchain.Verify(chain, x509.VerifyOptions{
		Roots: roots, CurrentTime: fixedVerifyTime,
		// A certificate for the API does not have this usage, whatever names it has.
		KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	})
	if err != nil {
		return "", err
	}
	if len(chain[0].DNSNames) != 1 {
		return "", fmt.Errorf("a certificate of a node must have one name, not %d", len(chain[0].DNSNames))
	}
	return chain[0].DNSNames[0], nil
}
