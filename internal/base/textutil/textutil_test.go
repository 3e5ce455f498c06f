package textutil

import (
	"testing"
	"time"
)

func TestFormats(t *testing.T) {
	for _, c := range []struct{ got, want string }{
		{Count(0, "child", "children"), "0 children"},
		{Count(1, "child", "children"), "1 child"},
		{AndList(nil), ""},
		{AndList([]string{"a"}), "a"},
		{AndList([]string{"a", "b", "c"}), "a, b and c"},
		{JoinClauses("", "a", "", "b"), "a; b"},
		{JoinClauses("", ""), ""},
		{Duration(0), "0s"},
		{Duration(90 * time.Second), "1m30s"},
		{Duration(10 * time.Minute), "10m"},
		{Duration(2 * time.Hour), "2h"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}

func TestEditDistance(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want int
	}{
		{"status", "status", 0},
		{"statsu", "status", 1},
		{"stats", "status", 1},
		{"", "top", 3},
		{"drain", "train", 1},
		{"logs", "nodes", 3},
	} {
		if got := EditDistance(c.a, c.b); got != c.want {
			t.Errorf("EditDistance(%q, %q) = %d, want %d", c.a, c.b, got, c.want)
		}
	}
}

func TestShortenCountsCharacters(t *testing.T) {
	for text, want := range map[string]string{"": "", "abc": "abc", "abcd": "abc…", "äöü": "äöü", "äöüß": "äöü…", "\xff\xfe": "\xff\xfe"} {
		if got := Shorten(text, 3); got != want {
			t.Errorf("Shorten(%q, 3) = %q, want %q", text, got, want)
		}
	}
}
