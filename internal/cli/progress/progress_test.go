package progress

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// screen collects output. Like a real file, it may be written to by two goroutines.
type screen struct {
	mu   sync.Mutex
	text strings.Builder
}

func (s *screen) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

func (s *screen) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}

// outputOfWait returns what a wait of the given length prints, with other output in its middle.
func outputOfWait(t *testing.T, terminal bool, long time.Duration) (text string) {
	synctest.Test(t, func(t *testing.T) {
		var out screen
		d := &Display{W: &out, Terminal: terminal}
		ctx, cancel := context.WithTimeout(d.In(t.Context()), time.Minute)
		defer cancel()
		w := Begin(ctx, "n1\x1b[2J")
		<-time.After(long / 2)
		w.For(Left(strings.Fields("a b c d"), 9, "children"))
		fmt.Fprintln(d.Beside(&out), "other")
		<-time.After(long / 2)
		w.End()
		<-time.After(time.Hour)
		text = strings.NewReplacer(eraseLine, "<", noWrap, "", wrap, "").Replace(out.String())
	})
	return text
}

func TestWait(t *testing.T) {
	const first, second = "1s of 1m0s at most: waiting for n1?[2J", " of 1m0s at most: waiting for 4 of 9 children: a, b, c and 1 more"
	for _, c := range []struct {
		terminal bool
		long     time.Duration
		want     string
	}{
		{true, 900 * time.Millisecond, "other\n"},
		{true, 2500 * time.Millisecond, "<" + first + "<other\n<2s" + second + "<"},
		{false, 7 * time.Second, first + "\nother\n6s" + second + "\n"},
		{false, 140 * time.Second, first + "\n1m" + first + "\nother\n1m11s" + second + "\n2m11s" + second + "\n"},
	} {
		if got := outputOfWait(t, c.terminal, c.long); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
