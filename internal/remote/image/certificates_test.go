package image

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"log"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// newCertificate returns a self-signed certificate and its key, as PEM.
func newCertificate(t *testing.T, address string, from time.Time) (certificate, key []byte) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	check(t, err)
	template := &x509.Certificate{IPAddresses: []net.IP{net.ParseIP(address)}, NotBefore: from, NotAfter: from.Add(48 * time.Hour)}
	certificate, err = x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	check(t, err)
	key, err = x509.MarshalPKCS8PrivateKey(private)
	check(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})
}

// The server answers a second try without TLS with 400, which must not hide the certificate.
func TestCertificatesOfARegistry(t *testing.T) {
	registry, yesterday := newTestRegistry(t), time.Now().Add(-24*time.Hour)
	registry.push(t, "app:1", newImage(t, "linux/amd64", v1.Config{}, newLayer(t, "a=1")))
	for _, c := range []struct {
		address    string
		from       time.Time
		clientAuth tls.ClientAuthType
		files      []string
		want       string
	}{
		{"127.0.0.1", yesterday, tls.NoClientCert, nil, "SSL_CERT_FILE. You can also save it as /etc/docker/certs.d/127.0.0.1:"},
		{"127.0.0.1", yesterday, tls.NoClientCert, []string{"bad.crt"}, "has no certificate in the PEM format"},
		{"127.0.0.1", yesterday, tls.NoClientCert, []string{"bad.crt", "ca.crt", "client.cert"}, "a=1"},
		{"127.0.0.9", yesterday, tls.NoClientCert, []string{"ca.crt"}, `only for the subject alternative names ["127.0.0.9"]`},
		{"127.0.0.1", yesterday.AddDate(0, 0, -9), tls.NoClientCert, []string{"ca.crt"}, "expired on"},
		{"127.0.0.1", yesterday.AddDate(0, 0, 9), tls.NoClientCert, []string{"ca.crt"}, "is not valid before"},
		{"127.0.0.1", yesterday, tls.RequireAnyClientCert, []string{"ca.crt"}, "needs a client certificate"},
		{"127.0.0.1", yesterday, tls.RequireAnyClientCert, []string{"ca.crt", "client.cert", "client.key"}, "a=1"},
	} {
		certificate, key := newCertificate(t, c.address, c.from)
		pair, err := tls.X509KeyPair(certificate, key)
		check(t, err)
		server := httptest.NewUnstartedServer(registry.handler)
		server.TLS, server.Config.ErrorLog = &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: c.clientAuth}, log.New(io.Discard, "", 0)
		server.StartTLS()
		t.Cleanup(server.Close)
		host := server.Listener.Addr().String()
		dir := filepath.Join(os.Getenv("HOME"), ".docker/certs.d", host)
		check(t, os.MkdirAll(dir, 0o755))
		for _, name := range c.files {
			writeFile(t, dir, name, map[string][]byte{"ca.crt": certificate, "client.cert": certificate, "client.key": key}[name])
		}
		expectImage(t, host+"/app:1", "", "amd64", c.want)
	}
}
