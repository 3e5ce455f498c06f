package access

import (
	"crypto/sha256"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
	"testing"
)

func someLogin(t testing.TB) Login {
	t.Helper()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte("ca")})
	l, err := NewLogin([]string{"10.0.0.1", "[::1]:7412"}, string(ca)+string(ca), strings.Repeat("5a", secretSize))
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// TestLoginWord: what is written is read, and nothing else.
func TestLoginWord(t *testing.T) {
	l := someLogin(t)
	word := l.Encode()
	got, err := ParseLogin(" " + word + "\n")
	if err != nil || fmt.Sprintf("%#v", got) != fmt.Sprintf("%#v", l) || got.CA != sha256.Sum256([]byte("ca")) || got.InvitationText() != strings.Repeat("5a", secretSize) {
		t.Errorf("%#v, %v", got, err)
	}
	if strings.Trim(word, "abcdefghijklmnopqrstuvwxyz234567-1") != "" || strings.Contains(fmt.Sprint(l), "90") {
		t.Errorf("%s, %v", word, l)
	}
	l.Addresses = slices.Repeat([]string{"a"}, MaxAddresses)
	if _, err := ParseLogin(l.Encode()); err != nil {
		t.Errorf("%d addresses: %v", MaxAddresses, err)
	}
	for text, want := range map[string]string{
		"": "must begin with swl1-", "sw1-abc": "a join token, for nodes", "swl1-": "damaged", "swl1-A": "damaged",
		word[:len(word)-1]: "damaged", word + "a": "damaged", strings.Replace(word, "l1-", "l1-a", 1): "damaged",
		"swl1-" + strings.Repeat("a", maxTokenLength): "too long",
		Login{}.Encode(): "damaged",
		Login{Addresses: slices.Repeat([]string{"a"}, MaxAddresses+1)}.Encode(): "damaged",
	} {
		if _, err := ParseLogin(text); err == nil || !strings.Contains(err.Error(), want) || len(text) > 9 && strings.Contains(err.Error(), text[5:]) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

// TestIncompleteInvitation: no word is made of half an answer.
func TestIncompleteInvitation(t *testing.T) {
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE"}))
	secret := strings.Repeat("5a", secretSize)
	for _, c := range []struct {
		addresses  []string
		ca, secret string
	}{{nil, ca, secret}, {[]string{"a"}, "", secret}, {[]string{"a"}, ca, "5a"}, {[]string{"a"}, ca, secret + "5a"}, {[]string{"a"}, ca, "x"}} {
		if l, err := NewLogin(c.addresses, c.ca, c.secret); err == nil {
			t.Errorf("%+v: %v", c, l)
		}
	}
}

// FuzzParseLogin: no text makes it panic, and what it accepts says where to log in.
func FuzzParseLogin(f *testing.F) {
	f.Add(someLogin(f).Encode())
	f.Add("swl1-aaaa")
	f.Fuzz(func(t *testing.T, text string) {
		if l, err := ParseLogin(text); err == nil && len(l.Addresses) == 0 {
			t.Errorf("%q: %+v", text, l)
		}
	})
}
