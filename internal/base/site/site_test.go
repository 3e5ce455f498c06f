package site

import (
	"strings"
	"testing"
	"time"
)

func TestParseURL(t *testing.T) {
	for text, want := range map[string]string{
		"https://Shop.Example.com./":  "https://shop.example.com",
		"http://*.example.com/a/b/":   "http://*.example.com/a/b",
		"shop.example.com":            "must begin with https://",
		"https://":                    "must consist of",
		"https://a..b":                "must consist of",
		"https://a.*.b":               "must consist of",
		"https://*":                   "must consist of",
		"https://-a.b":                "must consist of",
		"https://user@a.b":            "must consist of",
		"https://a.b?x":               "must consist of",
		"https://a.b:8443":            "urls set --ports",
		"https://192.0.2.1":           "not an IP address",
		"https://[::1]":               "not an IP address",
		"https://b\u00fccher.example": "Punycode",
		"https://\u212a.example":      "Punycode", // the Kelvin sign, whose lower case is k
		"https://a.b/*":               "matches all paths below",
		"https://a.b/x/../y":          "must not contain",
		"https://a.b//":               "must not contain",
	} {
		u, err := ParseURL(text)
		if err == nil && u.String() != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, %v; want %s", text, u, err, want)
		}
	}
}

func TestIssuerFor(t *testing.T) {
	const own = "https://ca.internal/acme"
	for _, c := range []struct {
		setting, host string
		onLoopback    bool
		want          string
	}{
		{"", "shop.example.com", false, LetsEncrypt},
		{"", "shop.example.com", true, PrivateCA},
		{"", "contest", false, LetsEncrypt},
		{own, "shop.example.com", true, own},
		{own, "*.wiki.home.arpa", false, PrivateCA},
	} {
		if got := (&Settings{ACME: c.setting}).IssuerFor(c.host, c.onLoopback); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestQuantile(t *testing.T) {
	var l Latencies
	if got := l.Quantile(0.95); got != 0 {
		t.Errorf("without answers: %v", got)
	}
	for range 90 {
		l.Observe(3 * time.Millisecond)
	}
	for range 10 {
		l.Observe(time.Minute)
	}
	if median, slow := l.Quantile(0.5), l.Quantile(0.95); median < 2500*time.Microsecond || median > 5*time.Millisecond || slow != 10*time.Second {
		t.Errorf("the median is %v, and the 95th percentile %v", median, slow)
	}
}

func TestACMEForInternalNames(t *testing.T) {
	s := Settings{ACME: "https://ca.internal/acme", ACMEInternal: true}
	for host, want := range map[string]string{"wiki.internal": s.ACME, "nas.home.arpa": s.ACME, "*.wiki.internal": PrivateCA, "shop.localhost": PrivateCA} {
		if got := s.IssuerFor(host, false); got != want {
			t.Errorf("%s gets its certificate from %s, want %s", host, got, want)
		}
	}
	s.ACME = ""
	if s.Validate() == nil {
		t.Error("internal names may be sent to the default CA")
	}
}
