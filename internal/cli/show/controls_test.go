package show

import (
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestOnlyHarmlessControlsStayInOutput(t *testing.T) {
	harmless := regexp.MustCompile("\r?\n|\t|\x1b\\[[0-9;]{0,64}m")
	pieces := []string{"\x1b", "[", "\x1b[", "m", "1", ";", strings.Repeat("3", 63), "J", "\r", "\n", "\t", "\a", "\x7f", "\u009b", "\x9b", "€", "\xe2"}
	rapid.Check(t, func(t *rapid.T) {
		text, keepColors := strings.Join(rapid.SliceOf(rapid.SampledFrom(pieces)).Draw(t, "pieces"), ""), rapid.Bool().Draw(t, "keepColors")
		valid, want, done := strings.ToValidUTF8(text, "\ufffd"), "", 0
		for _, at := range harmless.FindAllStringIndex(valid, -1) {
			want, done = want+Clean(valid[done:at[0]]), at[1]
			if keepColors || valid[at[0]] != '\x1b' {
				want += valid[at[0]:done]
			}
		}
		if got := CleanOutput(text, keepColors); got != want+Clean(valid[done:]) {
			t.Fatalf("%q becomes %q", text, got)
		}
	})
}
