package secrets

import (
	"maps"
	"strings"
	"testing"
)

// TestLineEndOfASecret: what echo and editors add is left out, and no byte of anything else.
func TestLineEndOfASecret(t *testing.T) {
	for value, want := range map[string]string{
		"pass word\n": "pass word", "päss\tword\r\n": "päss\tword", "pass": "pass", "pass \n": "pass ",
		"two\nlines\n": "two\nlines\n", "\x00\n": "\x00\n", "\xff\n": "\xff\n", "\x1b[1m\n": "\x1b[1m\n", "\n": "", "": "",
	} {
		if got := string(withoutLineEnd([]byte(value))); got != want {
			t.Errorf("%q becomes %q, not %q", value, got, want)
		}
	}
}

// TestSecretArgs checks the forms of the arguments, and that no error repeats a value typed by mistake.
func TestSecretArgs(t *testing.T) {
	_, files, err := parseSecretArgs([]string{"shop/a=a=b.txt", "shop/b"})
	if err != nil || !maps.Equal(files, map[string]string{"shop/a": "a=b.txt", "shop/b": "-"}) {
		t.Errorf("%v, %v", files, err)
	}
	for args, want := range map[string]string{
		"shop/a hunter2": "argument 2 is not the name of a secret", "db=hunter2": `"db" is not a valid name`,
		"shop/a=x shop/a": "named twice", "shop/a=": "the file is missing",
	} {
		_, _, err := parseSecretArgs(strings.Fields(args))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", args, err)
		}
	}
}
