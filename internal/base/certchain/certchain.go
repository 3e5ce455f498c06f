package certchain

import "crypto/x509"

// maxChainLength limits the work for one peer. It is well above the number of certificates that a node
// presents.
const maxChainLength = 32

// Verify checks that one of opts.Roots has signed chain[0], directly or through the rest of chain. chain
// must not be empty. Certificates that are not on the path to a root are skipped. Leave
// opts.Intermediates unset.
func Verify(chain []*x509.Certificate, opts x509.VerifyOptions) error {
	current := chain[0]
	_, err := current.Verify(opts)
	for _, issuer := range chain[1:min(len(chain), maxChainLength)] {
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
