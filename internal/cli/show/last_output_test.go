package show

import (
	"slices"
	"strings"
	"testing"
)

func TestQuotedOutputHasNoColors(t *testing.T) {
	got := QuoteLastOutput("shop/web", []string{"\x1b[1;31mERROR\x1b[0m no database", "\x1b[0m"})
	if want := []string{"last output of shop/web:", "  ERROR no database"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestUsefulLinesKeepTheException(t *testing.T) {
	for output, want := range map[string]string{
		"":                                    "",
		"1| |2":                               "1|2",
		"1|2|3|4|5|6":                         "2|3|4|5|6",
		"KeyError: a|2|3|4|5|OSError: b":      "2|3|4|5|OSError: b",
		"KeyError: a|OSError: b|1|2|3|4|5|6":  "OSError: b|…|4|5|6",
		"panic: nil map|1|2|3|4|5":            "panic: nil map|…|3|4|5",
		"no Error: in this line|1|2|3|4|5":    "1|2|3|4|5",
		"java.io.IOException: full|1|2|3|4|5": "java.io.IOException: full|…|3|4|5",
	} {
		if got := strings.Join(selectUsefulLines(strings.Split(output, "|")), "|"); got != want {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}
	}
}
