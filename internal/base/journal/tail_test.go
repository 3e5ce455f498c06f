package journal

import (
	"fmt"
	"strings"
	"testing"
)

func TestTailIsLimited(t *testing.T) {
	for width, least := range map[int]int{100: tailLines, 1000: 1500} {
		var r tailBuffer
		for i := range 30_000 {
			fmt.Fprintf(&r, "line %*d\n", width, i)
		}
		tail := string(lastLines(r.text, tailBytes))
		if n := strings.Count(tail, "\n"); len(r.text) > tailBytes || n < least || n > tailLines || !strings.HasPrefix(tail, "line ") || !strings.HasSuffix(tail, " 29999\n") {
			t.Errorf("lines of %d bytes: %d bytes are kept, %d lines returned", width, len(r.text), n)
		}
	}
}
