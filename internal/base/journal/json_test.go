package journal

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"
)

func TestJSON(t *testing.T) {
	t.Setenv(FormatEnv, "json")
	var out strings.Builder
	slog.New(newJournalHandler(&out, &slog.HandlerOptions{})).With("node", "n1").Warn("late", "node", "n2", "index", 7, "after", time.Second, "why", errors.New("a\nb"))
	if want := `<4>{"level":"WARN","msg":"late","node":"n1","about_node":"n2","index":7,"after":"1s","why":"a\nb"}` + "\n"; out.String() != want {
		t.Error(out.String())
	}
	if text := Text(slog.LevelError, "a\nb\n"); !strings.HasSuffix(text, `"level":"ERROR","msg":"a\nb"}`+"\n") {
		t.Error(text)
	}
}
