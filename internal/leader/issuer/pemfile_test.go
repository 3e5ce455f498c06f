package issuer

import (
	"crypto"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/base/site"
)

// signed is a certificate with its key, also in PEM format.
type signed struct {
	parsed    *x509.Certificate
	signer    crypto.Signer
	text, key string
}

// newSigned returns a certificate for a name, which is a CA unless the name has a dot. Without a parent it signs itself.
func newSigned(t testing.TB, name string, parent *signed, changes ...func(*x509.Certificate)) *signed {
	s := &signed{parsed: &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, DNSNames: []string{name}, NotBefore: time.Now(), NotAfter: time.Now().Add(lifetime),
		BasicConstraintsValid: true, IsCA: !strings.Contains(name, "."),
	}}
	for _, change := range changes {
		change(s.parsed)
	}
	if parent == nil {
		parent = s
	}
	s.signer, _ = newKey()
	text, err := signCertificate(s.parsed, parent.parsed, s.signer.Public(), parent.signer)
	if err != nil {
		t.Fatal(err)
	}
	key, _ := encodeKey(s.signer)
	s.text, s.key = string(text), string(key)
	s.parsed, _ = parseCA(s.text)
	return s
}

func (s *signed) pair() string { return s.key + s.text }

func TestMistakesInFilesAreNamed(t *testing.T) {
	root := newSigned(t, "root", nil)
	upper := newSigned(t, "upper", root)
	lower, other := newSigned(t, "lower", upper), newSigned(t, "other", root)
	expired := newSigned(t, "expired", root, func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-day) })
	leaf, chain := newSigned(t, host, lower), lower.text+upper.text
	good := leaf.pair() + chain
	changed := func(change func(*x509.Certificate)) string { return newSigned(t, host, lower, change).pair() + chain }
	public := newSigned(t, host, other, func(c *x509.Certificate) { c.IssuingCertificateURL = []string{"http://ca.test"} })
	const fine = "<nil>"
	for name, c := range map[string]struct{ file, want string }{
		"unchanged":          {good, fine},
		"key last, CRLF":     {strings.ReplaceAll(leaf.text+chain+leaf.key, "\n", "\r\n"), fine},
		"comments":           {"\ufeffkey:\n" + leaf.pair() + "chain:\n" + chain + "end", fine},
		"reversed bundle":    {leaf.pair() + root.text + upper.text + lower.text, fine},
		"leaf twice":         {leaf.pair() + leaf.text + chain, fine},
		"origin certificate": {newSigned(t, host, newSigned(t, "cdn", nil)).pair(), fine},
		"self-signed":        {newSigned(t, host, nil).pair(), fine},
		"another chain":      {public.pair() + other.text, fine},
		"no intermediate":    {leaf.pair(), `lacks the intermediate certificate "CN=lower"`},
		"half the chain":     {leaf.pair() + lower.text, `"CN=upper"`},
		"previous chain":     {newSigned(t, host, other).pair() + chain, `"CN=other"`},
		"new intermediate":   {public.pair(), `"CN=other"`},
		"old intermediate":   {newSigned(t, host, expired).pair() + expired.text, `"CN=expired" has expired`},
		"too early":          {changed(func(c *x509.Certificate) { c.NotBefore = time.Now().Add(time.Hour) }), "not valid yet"},
		"only a common name": {changed(func(c *x509.Certificate) { c.DNSNames = nil }), "subject alternative name"},
		"for clients":        {changed(func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth} }), "not for servers"},
		"leaf last":          {chain + leaf.pair(), "is number 3; put it first"},
		"encrypted":          {"-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n" + leaf.text, "passphrase"},
		"wrong key":          {other.key + leaf.text, "belongs to another certificate"},
		"two keys":           {other.key + good, "2 private keys"},
		"no key":             {leaf.text, "no private key"},
		"request":            {strings.ReplaceAll(leaf.pair(), "CERTIFICATE", "CERTIFICATE REQUEST"), "CSR"},
		"byte order mark":    {leaf.key + "\ufeff" + leaf.text, "line 6 has a byte order mark"},
		"joined lines":       {strings.TrimSpace(leaf.key) + leaf.text, "line 5 has other text"},
		"one line":           {strings.ReplaceAll(good, "\n", `\n`), "lost its line breaks"},
		"indented":           {"  " + good, "line 1 is indented"},
		"truncated":          {good[:len(good)-50], "truncated"},
		"no BEGIN":           {leaf.pair() + chain[1:], "no line that starts with"},
		"not base64":         {leaf.key + strings.Replace(leaf.text, "\nM", "\n?", 1), "line 6 is damaged"},
		"not a certificate":  {leaf.pair() + strings.Replace(chain, "\nM", "\nA", 1), "number 2 is damaged"},
		"DER":                {string(leaf.parsed.Raw), "binary"},
		"UTF-16":             {strings.Join(strings.Split(good, ""), "\x00"), "UTF-16"},
	} {
		if err := CheckFile([]byte(c.file), []string{host}, []site.KeyPair{[]byte(good + root.text)}, time.Now()); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %s", name, err, c.want)
		}
	}
}
