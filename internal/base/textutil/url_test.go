package textutil

import "testing"

func TestPublicURL(t *testing.T) {
	for address, want := range map[string]string{
		"https://token@example.com:8443/a%20b.zip?token#token": "https://example.com:8443/a%20b.zip",
		"https://me:token@example.com/%1b":                     "https://example.com/%1b",
		"https://me:to/ken@example.com/a":                      "(an invalid URL)",
		"me:token@example.com":                                 "(an invalid URL)",
	} {
		if got := PublicURL(address); got != want {
			t.Errorf("%s: got %s", address, got)
		}
	}
}
