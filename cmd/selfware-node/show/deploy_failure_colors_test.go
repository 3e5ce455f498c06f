package show

import (
	"slices"
	"testing"
)

func TestQuotedOutputHasNoColors(t *testing.T) {
	got := QuoteOutput("shop/web", []string{"\x1b[1;31mERROR\x1b[0m no database", "\x1b[0m"})
	if want := []string{"last output of shop/web:", "  ERROR no database"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
