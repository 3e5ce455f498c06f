package console

import (
	"strings"
	"testing"
)

func TestTerminalGetsControlCharactersAsCodes(t *testing.T) {
	for text, want := range map[string]string{
		"größe\t3 €\n":               "größe\t3 €\n",
		"\x1b[1;31mred\x1b[0m\r\n":   "\x1b[1;31mred\x1b[0m\r\n",
		"\x1b]0;title\a\n":           `\x1b]0;title\a` + "\n",
		"failed\rall right\x1b[2K\n": `failed\rall right\x1b[2K` + "\n",
		"\u009b2J and \x9b2J\n":      `\u009b2J and ` + "\ufffd2J\n",
	} {
		for split := range len(text) { // the result must not depend on where a write ends
			var got strings.Builder
			filter := &terminalFilter{w: &got}
			for _, part := range []string{text[:split], text[split:]} {
				if n, err := filter.Write([]byte(part)); n != len(part) || err != nil {
					t.Fatalf("wrote %d of %d bytes: %v", n, len(part), err)
				}
			}
			if got.String() != want {
				t.Errorf("%q, split at %d: got %q, want %q", text, split, got.String(), want)
			}
		}
	}
}
