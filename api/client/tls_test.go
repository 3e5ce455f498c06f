package client

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/test/fakeapi"
)

func orPanic[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// signAs signs a certificate with a CA, in ways in which package keys does not.
func signAs(ca *keys.CA, template *x509.Certificate, public []byte) []byte {
	private := orPanic(x509.ParsePKCS8PrivateKey(orPanic(ca.Private())))
	parent := orPanic(x509.ParseCertificate(ca.Certificate()))
	return orPanic(x509.CreateCertificate(rand.Reader, template, parent, orPanic(x509.ParsePKIXPublicKey(public)), private))
}

// askServerWith sends a credential to a server that shows a chain, and reports whether the credential has arrived.
func askServerWith(t *testing.T, cfg Config, key *keys.NodeKey, chain ...[]byte) (arrived bool, err error) {
	seen := make(chan struct{}, 1)
	server := httptest.NewUnstartedServer(fakeapi.Handler(func(w http.ResponseWriter, _ *http.Request) {
		seen <- struct{}{}
		w.Write([]byte("{}"))
	}))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: chain, PrivateKey: key.Signer()}}}
	server.StartTLS()
	defer server.Close()
	cfg.API, cfg.Credential = server.Listener.Addr().String(), "swc1-x"
	_, err = newClient(t, cfg).Status(t.Context())
	return len(seen) > 0, err
}

func TestWorkerNodeCannotPassAsTheAPI(t *testing.T) {
	ca, text := caOf(t)
	key := orPanic(keys.NewNodeKey())
	id := keys.WorkerID(key.Public())
	today := orPanic(ca.ForNode(key.Public(), id))
	template := orPanic(x509.ParseCertificate(today))
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth}
	ofVersion02 := signAs(ca, template, key.Public())
	template.ExtKeyUsage, template.DNSNames = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}, []string{"n1"}
	forged := orPanic(x509.CreateCertificate(rand.Reader, template, orPanic(x509.ParseCertificate(ofVersion02)), key.Signer().Public(), key.Signer()))
	for name, chain := range map[string][][]byte{
		"its certificate":                {today},
		"its certificate of version 0.2": {ofVersion02, ca.Certificate()},
		"one that it has signed itself":  {forged, ofVersion02, ca.Certificate()},
	} {
		if arrived, err := askServerWith(t, Config{CA: text}, key, chain...); arrived || !errors.Is(err, ErrForeign) {
			t.Errorf("%s: the request has arrived: %v; error: %v", name, arrived, err)
		}
	}
}

// TestClientFollowsRotations has certificates between the CAs as they are today, and without the id of the
// signing key, as version 0.2 made them.
func TestClientFollowsRotations(t *testing.T) {
	key := orPanic(keys.NewNodeKey())
	for _, version02 := range []bool{false, true} {
		ca, first := caOf(t)
		var between [][]byte
		for rotation := 1; rotation <= 15; rotation++ {
			next, nextText := caOf(t)
			signed := orPanic(ca.Follow(next))
			if version02 {
				template := orPanic(x509.ParseCertificate(next.Certificate()))
				signed = signAs(ca, template, template.RawSubjectPublicKeyInfo)
			}
			ca, between = next, append([][]byte{signed}, between...)
			leaf := orPanic(ca.ForAPI(key.Public(), []string{"n1"}, nil, time.Now()))
			var learned []byte
			cfg := Config{CA: first, NewCA: func(text []byte) { learned = text }}
			_, err := askServerWith(t, cfg, key, append([][]byte{leaf, ca.Certificate()}, between...)...)
			if err != nil || string(learned) != string(nextText) {
				t.Fatalf("version 0.2: %v, rotation %d: %v, new CA %q", version02, rotation, err, learned)
			}
		}
	}
}
