package download

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"
)

// TLSError means that this machine does not accept the certificate of a server, or that the server refuses the handshake.
type TLSError struct {
	// Host is the server, with its port if the URL has one.
	Host  string
	cause error
}

// classifyTLSError returns a *TLSError for a failed handshake, and any other error unchanged.
func classifyTLSError(address *url.URL, err error) error {
	_, isRejected := errors.AsType[*tls.CertificateVerificationError](err)
	operation, failed := errors.AsType[*net.OpError](err)
	isAlert := failed && operation.Op == "remote error"
	if isRejected || isAlert || strings.Contains(err.Error(), "x509: ") {
		return &TLSError{address.Host, err}
	}
	return err
}

// IsUnknownAuthority reports whether the certificate is from a CA that this machine does not trust.
func (e *TLSError) IsUnknownAuthority() bool {
	_, isUnknown := errors.AsType[x509.UnknownAuthorityError](e.cause)
	_, hasNoRoots := errors.AsType[x509.SystemRootsError](e.cause)
	return isUnknown || hasNoRoots
}

// NeedsClientCertificate reports whether the server misses the certificate of this machine, or does not accept it.
func (e *TLSError) NeedsClientCertificate() bool {
	operation, failed := errors.AsType[*net.OpError](e.cause)
	return failed && strings.Contains(operation.Error(), "certificate")
}

func (e *TLSError) Error() string {
	subject := "the certificate of " + e.Host
	if wrong, found := errors.AsType[x509.HostnameError](e.cause); found {
		names := slices.Clone(wrong.Certificate.DNSNames)
		for _, address := range wrong.Certificate.IPAddresses {
			names = append(names, address.String())
		}
		return fmt.Sprintf("%s is not valid for that name, but only for the subject alternative names %.100q; "+
			"use one of these names, or give the server a certificate for %s", subject, names[:min(len(names), 8)], wrong.Host)
	}
	if invalid, found := errors.AsType[x509.CertificateInvalidError](e.cause); found && invalid.Reason == x509.Expired {
		state := "expired on " + invalid.Cert.NotAfter.UTC().Format(time.DateTime)
		if time.Now().Before(invalid.Cert.NotBefore) {
			state = "is not valid before " + invalid.Cert.NotBefore.UTC().Format(time.DateTime)
		}
		return fmt.Sprintf("%s %s UTC; renew it, or correct the clock of this machine", subject, state)
	}
	switch {
	case e.IsUnknownAuthority():
		return subject + " is signed by an unknown authority; add the certificate of its CA to those that this machine trusts, or on Linux name its file in SSL_CERT_FILE"
	case e.NeedsClientCertificate():
		return fmt.Sprintf("%s needs a client certificate that it trusts (%v)", e.Host, e.cause)
	}
	return fmt.Sprintf("the TLS handshake with %s has failed: %.300q; check the certificate and the TLS settings of the server", e.Host, e.cause.Error())
}
