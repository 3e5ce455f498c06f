package api_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/server/api"
)

func TestLargeAnswerRestsForItsEncoding(t *testing.T) {
	var rests atomic.Int32
	api.ReplaceEncodingRest(t, func(context.Context, time.Time) { rests.Add(1) })
	c := newWorld(t, 1).nodes[0].client(t)
	must(c.Status(t.Context()))(t)
	if n := rests.Load(); n != 0 {
		t.Errorf("a small answer has rested %d times", n)
	}
	var text strings.Builder
	text.WriteString("name: shop\nchildren:\n")
	for i := range 1000 {
		fmt.Fprintf(&text, "  - {id: c%050d, run: sleep 100}\n", i)
	}
	must(c.Apply(t.Context(), "shop", text.String(), ""))(t)
	rests.Store(0)
	must(c.Status(t.Context()))(t)
	if n := rests.Load(); n != 1 {
		t.Errorf("a large answer has rested %d times, want once", n)
	}
}
