package keys

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"
)

// must returns what a function has returned without an error.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// strangers are public keys of other kinds.
func strangers() map[string][]byte {
	big := must(ecdsa.GenerateKey(elliptic.P384(), rand.Reader))
	other := must(rsa.GenerateKey(rand.Reader, 2048))
	return map[string][]byte{
		"P-384":  must(x509.MarshalPKIXPublicKey(big.Public())),
		"RSA":    must(x509.MarshalPKIXPublicKey(other.Public())),
		"noise":  []byte("noise"),
		"no key": nil,
	}
}

// TestNodeKeyIsKept: what a file has is the same key, and anything else is named.
func TestNodeKeyIsKept(t *testing.T) {
	k := must(NewNodeKey())
	text := must(k.PEM())
	again := must(ParseNodeKey(text))
	if !bytes.Equal(again.Public(), k.Public()) {
		t.Error("another key came back")
	}
	big := must(ecdsa.GenerateKey(elliptic.P384(), rand.Reader))
	other := pem.EncodeToMemory(&pem.Block{Type: pemType, Bytes: must(x509.MarshalPKCS8PrivateKey(big))})
	for want, in := range map[string][]byte{
		"must be PEM":                nil,
		"-----BEGIN PRIVATE KEY":     bytes.ReplaceAll(text, []byte(pemType), []byte("CERTIFICATE")),
		"it is damaged":              pem.EncodeToMemory(&pem.Block{Type: pemType, Bytes: []byte("x")}),
		"must be an ECDSA key on P-": other,
	} {
		if _, err := ParseNodeKey(in); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// TestEnvelope opens for the node that it was made for, and for nobody else.
func TestEnvelope(t *testing.T) {
	node, other := must(NewNodeKey()), must(NewNodeKey())
	s := NewStateKey()
	envelope := must(s.EnvelopeFor(node.Public()))
	if got := must(node.Open(envelope)); !bytes.Equal(got, s) {
		t.Error("another state key came back")
	}
	if _, err := other.Open(envelope); err == nil {
		t.Error("another node has opened it")
	}
	for i := range envelope {
		envelope[i] ^= 1
		if _, err := node.Open(envelope); err == nil {
			t.Errorf("byte %d was changed, and nobody noticed", i)
		}
		envelope[i] ^= 1
	}
	for _, in := range [][]byte{nil, envelope[:10], envelope[:len(envelope)-1]} {
		if _, err := node.Open(in); err == nil {
			t.Errorf("%d bytes have opened", len(in))
		}
	}
	for name, public := range strangers() {
		if _, err := s.EnvelopeFor(public); err == nil {
			t.Errorf("%s: there is an envelope", name)
		}
	}
	for _, short := range []StateKey{nil, s[:16]} {
		if _, err := short.EnvelopeFor(node.Public()); err == nil {
			t.Errorf("a state key of %d bytes is used", len(short))
		}
	}
}

// TestSealed opens with the same key and name only, and never has the same bytes twice.
func TestSealed(t *testing.T) {
	s, plain := NewStateKey(), []byte("the cat is called Ada")
	data := must(s.Seal("shop/db", plain))
	if got := must(s.Unseal("shop/db", data)); !bytes.Equal(got, plain) {
		t.Errorf("got %q", got)
	}
	if again := must(s.Seal("shop/db", plain)); bytes.Equal(again, data) || bytes.Contains(data, plain[:4]) {
		t.Error("it can be recognised")
	}
	damaged := bytes.Clone(data)
	damaged[len(damaged)-1] ^= 1
	for name, open := range map[string]func() ([]byte, error){
		"another name":  func() ([]byte, error) { return s.Unseal("shop/api", data) },
		"another key":   func() ([]byte, error) { return NewStateKey().Unseal("shop/db", data) },
		"no key":        func() ([]byte, error) { return StateKey(nil).Unseal("shop/db", data) },
		"a zero key":    func() ([]byte, error) { return make(StateKey, stateKeySize).Unseal("shop/db", data) },
		"damaged":       func() ([]byte, error) { return s.Unseal("shop/db", damaged) },
		"nothing there": func() ([]byte, error) { return s.Unseal("shop/db", nil) },
	} {
		if got, err := open(); err == nil {
			t.Errorf("%s: got %q", name, got)
		}
	}
	if text := fmt.Sprintf("%v %s %x %q", s, s, s, s); strings.Contains(text, hex.EncodeToString(s[:4])) || strings.Contains(text, string(s[:4])) {
		t.Errorf("the key shows in %s", text)
	}
}

// TestCertificates: the caller decides the names; a certificate is good for one id, one CA and one use.
func TestCertificates(t *testing.T) {
	ca, next := must(NewCA("c-1")), must(NewCA("c-1"))
	again := must(ParseCA(ca.Certificate(), must(ca.Private())))
	node := must(NewNodeKey())
	parse := func(der []byte, err error) *x509.Certificate {
		t.Helper()
		return must(x509.ParseCertificate(must(der, err)))
	}
	both := [][]byte{next.Certificate(), ca.Certificate()}
	for _, id := range []string{"n-4f2a", "*.a", "A", strings.Repeat("x", 64), `"/@:`} {
		cert := parse(again.ForNode(node.Public(), id))
		if got, err := NodeOf([]*x509.Certificate{cert}, both); err != nil || got != id {
			t.Errorf("%s: got %s, %v", id, got, err)
		}
		if cert.NotAfter.Year() != 9999 || !bytes.Equal(cert.RawSubjectPublicKeyInfo, node.Public()) {
			t.Errorf("%s: ends %v", id, cert.NotAfter)
		}
	}
	now := time.Date(2060, 1, 2, 0, 0, 0, 0, time.UTC)
	api := parse(ca.ForAPI(node.Public(), []string{"a"}, []netip.Addr{netip.MustParseAddr("::ffff:10.0.0.1")}, now))
	if days := api.NotAfter.Sub(api.NotBefore).Hours() / 24; days > 825 || api.VerifyHostname("10.0.0.1") != nil {
		t.Errorf("%v days, %v", days, api.IPAddresses)
	}
	a := parse(ca.ForNode(node.Public(), "a"))
	check := func(cas [][]byte, chain ...*x509.Certificate) error { return second(NodeOf(chain, cas)) }
	for name, err := range map[string]error{
		"another CA":       check(both[:1], a),
		"no CA":            check(nil, a),
		"no certificate":   check(both),
		"the API's":        check(both, parse(ca.ForAPI(node.Public(), []string{"a"}, nil, fixedVerifyTime))),
		"the CA's own":     check(both, ca.cert),
		"damaged CA":       check([][]byte{{1}}, a),
		"key of next":      second(ParseCA(ca.Certificate(), must(next.Private()))),
		"no CA at all":     second(ParseCA(nil, nil)),
		"certificate only": second(ParseCA(ca.Certificate(), nil)),
		"a node as CA":     second(ParseCA(a.Raw, must(x509.MarshalPKCS8PrivateKey(node.private)))),
		"no id":            second(ca.ForNode(node.Public(), "")),
		"no names":         second(ca.ForAPI(node.Public(), nil, nil, now)),
		"no address":       second(ca.ForAPI(node.Public(), nil, []netip.Addr{{}}, now)),
	} {
		if err == nil {
			t.Errorf("%s: no error", name)
		}
	}
	for name, public := range strangers() {
		if _, err := ca.ForNode(public, "a"); err == nil {
			t.Errorf("%s: there is a certificate", name)
		}
	}
}

// TestNextCA: a node that was away while the CA changed accepts what the next one signs, and the one after,
// but nothing that somebody else puts between.
func TestNextCA(t *testing.T) {
	var cas []*CA
	for range 3 {
		cas = append(cas, must(NewCA("c-1")))
	}
	node := must(NewNodeKey())
	parse := func(der []byte, err error) *x509.Certificate {
		return must(x509.ParseCertificate(must(der, err)))
	}
	leaf := parse(cas[2].ForNode(node.Public(), "a"))
	first, second := parse(cas[0].Follow(cas[1])), parse(cas[1].Follow(cas[2]))
	if id, err := NodeOf([]*x509.Certificate{leaf, second, first}, [][]byte{cas[0].Certificate()}); err != nil || id != "a" {
		t.Errorf("got %q, %v", id, err)
	}
	stranger := must(NewCA("c-1"))
	for name, chain := range map[string][]*x509.Certificate{
		"one is missing": {leaf, second},
		"a stranger's":   {leaf, parse(stranger.Follow(cas[2]))},
		"a node's":       {parse(stranger.ForNode(node.Public(), "a")), parse(cas[0].ForNode(stranger.cert.RawSubjectPublicKeyInfo, "b"))},
	} {
		if id, err := NodeOf(chain, [][]byte{cas[0].Certificate()}); err == nil {
			t.Errorf("%s: it is %s", name, id)
		}
	}
}

// TestManyRotations: each certificate between two CAs names the key that has signed it, which OpenSSL needs.
func TestManyRotations(t *testing.T) {
	first, node := must(NewCA("c-1")), must(NewNodeKey())
	ca, between := first, []*x509.Certificate(nil)
	for rotation := 1; rotation <= 15; rotation++ {
		next := must(NewCA("c-1"))
		signed := must(x509.ParseCertificate(must(ca.Follow(next))))
		if len(signed.AuthorityKeyId) == 0 || string(signed.AuthorityKeyId) != string(ca.cert.SubjectKeyId) {
			t.Fatalf("it names the key %x, want %x", signed.AuthorityKeyId, ca.cert.SubjectKeyId)
		}
		ca, between = next, append([]*x509.Certificate{signed}, between...)
		leaf := must(x509.ParseCertificate(must(ca.ForNode(node.Public(), "a"))))
		if _, err := NodeOf(append([]*x509.Certificate{leaf}, between...), [][]byte{first.Certificate()}); err != nil {
			t.Fatalf("rotation %d: %v", rotation, err)
		}
	}
}

func second[T any](_ T, err error) error { return err }

// TestRecoveryCode opens its envelope however people write it, and no typing error goes unnoticed.
func TestRecoveryCode(t *testing.T) {
	code, public := NewRecovery()
	s := NewStateKey()
	envelope := must(s.EnvelopeFor(public))
	onPaper := strings.NewReplacer("o", "0", "l", "1", "b", "8").Replace(strings.TrimPrefix(code, recoveryPrefix))
	for _, spelling := range []string{
		code, strings.ToUpper(code), " " + strings.ReplaceAll(code, "-", "- ") + "\n", recoveryPrefix + onPaper,
		recoveryPrefix + strings.ReplaceAll(code[len(recoveryPrefix):], "-", ""),
	} {
		if got := must(OpenRecovery(spelling, envelope)); !bytes.Equal(got, s) {
			t.Errorf("%s: another key", spelling)
		}
	}
	typo := func(in string) {
		if _, err := OpenRecovery(in, envelope); err == nil || !strings.Contains(err.Error(), "recovery code") || strings.Contains(err.Error(), code[10:20]) {
			t.Errorf("%s: got %v", in, err)
		}
	}
	for i := len(recoveryPrefix); i < len(code); i++ {
		if code[i] == '-' {
			continue
		}
		typo(code[:i] + map[bool]string{true: "c", false: "a"}[code[i] == 'a'] + code[i+1:])
		typo(code[:i] + code[i+1:])
		if code[i-1] != '-' && code[i-1] != code[i] {
			typo(code[:i-1] + string(code[i]) + string(code[i-1]) + code[i+1:])
		}
	}
	for _, in := range []string{"", "sw1-abc", recoveryPrefix, recoveryPrefix + "aaaa", recoveryPrefix + recoveryEncoding.EncodeToString(append(make([]byte, 32), recoveryChecksum(make([]byte, 32))...))} {
		typo(in)
	}
	other, _ := NewRecovery()
	if _, err := OpenRecovery(other, envelope); err == nil {
		t.Error("another code has opened it")
	}
}
