package certchain

import "crypto/x509"

// maxShown bounds the work for one peer. It is well above the number of certificates that a node shows.
const maxShown = 32

// Verify checks that one of opts.Roots has signed chain[0], directly or through the rest of chain, which must not
// be empty. Certificates that are not on the way are skipped. Leave opts.Intermediates unset.
func Verify(chain []*x509.Certificate, opts x509.VerifyOptions) error {
	current := chain[0]
	_, err := current.Verify(opts)
	for _, issuer := range chain[1:min(len(chain), maxShown)] {
		if err == nil {
			break
		}
		if issuer.CheckSignatureFrom(issuer) == nil { // a self-signed certificate leads to no earlier CA
			continue
		}
		step := opts
		step.Roots = x509.NewCertPool()
		step.Roots.AddCert(issuer)
		if _, unrelated := current.Verify(step); unrelated == nil {
			current = issuer
			_, err = current.Verify(opts)
		}
	}
	return err
}
