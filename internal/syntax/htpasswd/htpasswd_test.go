package htpasswd

import (
	"maps"
	"strings"
	"testing"
)

var hash = "$2y$05$" + strings.Repeat("a", 53)

func TestFilesAsPeopleSaveThem(t *testing.T) {
	for _, text := range []string{"a:H\nb:H", "\ufeffa:H\r\n\r\nb:H\r\n", "# staff\n  a:H \nb:H:a comment\n\n", "a:H\rb:H\r"} {
		got, err := Parse([]byte(strings.ReplaceAll(text, "H", hash)))
		if err != nil || !maps.Equal(got, File{"a": hash, "b": hash}) {
			t.Errorf("%q gives %v, %v", text, got, err)
		}
	}
}

func TestMistakesAreNamedButNotQuoted(t *testing.T) {
	for text, want := range map[string]string{
		"# nobody\n":                "it has no user",
		"a\x00:\x00":                "UTF-16",
		"\nsesame":                  "line 2 is not of the form",
		":" + hash:                  "line 1 is not of the form",
		"a:sesame":                  "no bcrypt hash",
		"a:$apr1$sesame$x":          "no bcrypt hash",
		"a:$$2y$$05$$sesame":        "each $ twice",
		"a:" + hash[:50]:            "damaged",
		"a:" + hash + ",b:" + hash:  "more than one user",
		"a:$2y$15$" + hash[7:]:      "the cost 15",
		"a:" + hash + "\na:" + hash: "line 2 repeats the user",
	} {
		_, err := Parse([]byte(text))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "sesame") {
			t.Errorf("%q gives %v, want %q", text, err, want)
		}
	}
}
