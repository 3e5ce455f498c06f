//go:build linux && !clientonly

package daemon

import (
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

var timeOfLine = regexp.MustCompile(`(?m)^time=\S+ `)

// TestRepeats: a line that comes again and again is written once, and then with its number, ever more
// rarely. Nothing is lost, lines that differ are all written, and after a while it is new again.
func TestRepeats(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out lockedBuffer
		log := slog.New(newDedupHandler(slog.NewTextHandler(&out, nil)))
		raft := log.With("part", "raft")
		lines := func(want ...string) {
			t.Helper()
			synctest.Wait()
			if got := strings.TrimSpace(timeOfLine.ReplaceAllString(out.String(), "")); got != strings.Join(want, "\n") {
				t.Errorf("the log has\n%s\nwant\n%s", got, strings.Join(want, "\n"))
			}
			out.Reset()
		}
		refused := errors.New("connection refused")
		for i := range 720 { // 72 s
			raft.Error("cannot ask n2", "error", refused, "took", time.Duration(i))
			if i == 0 {
				time.Sleep(50 * time.Millisecond) // so that no line comes just when a pause ends
			}
			time.Sleep(100 * time.Millisecond)
		}
		const line = `level=ERROR msg="cannot ask n2" part=raft error="connection refused" took=`
		lines(line+"0s", line+"99ns repeated=99 within=10s", line+"299ns repeated=200 within=20s", line+"699ns repeated=400 within=40s")
		time.Sleep(8 * firstPause)
		lines(line + "719ns repeated=20 within=1m20s")
		time.Sleep(20*firstPause + forgetLineAfter)
		raft.Error("cannot ask n2", "error", refused, "took", time.Second)
		lines(line + "1s")
		for range 2 {
			raft.Error("cannot ask n3", "error", refused)
			raft.Warn("cannot ask n3", "error", refused)
			log.Warn("cannot ask n3", "error", refused)
			raft.Error("cannot ask n3", "error", refused, "term", 7)
		}
		raft.Error("cannot ask n3", "error", refused, "term", 8)
		lines(`level=ERROR msg="cannot ask n3" part=raft error="connection refused"`, `level=WARN msg="cannot ask n3" part=raft error="connection refused"`,
			`level=WARN msg="cannot ask n3" error="connection refused"`,
			`level=ERROR msg="cannot ask n3" part=raft error="connection refused" term=7`, `level=ERROR msg="cannot ask n3" part=raft error="connection refused" term=8`)
		time.Sleep(2 * firstPause)
	})
}

// TestRepeatsAreBounded: a flood of different lines takes no more memory, and all are written.
func TestRepeatsAreBounded(t *testing.T) {
	var out lockedBuffer
	synctest.Test(t, func(t *testing.T) {
		h := newDedupHandler(slog.NewTextHandler(&out, nil)).(*dedupHandler)
		flood := func(want int) {
			t.Helper()
			for i := range 3 * maxTrackedLines {
				slog.New(h).Info(fmt.Sprint("line ", i))
			}
			if n := strings.Count(out.String(), "\n"); n != want || len(h.state.lines) != maxTrackedLines {
				t.Errorf("%d lines are written, want %d; %d are watched", n, want, len(h.state.lines))
			}
			out.Reset()
		}
		flood(3 * maxTrackedLines)
		flood(2 * maxTrackedLines)
		time.Sleep(firstPause)
		synctest.Wait()
		if n := strings.Count(out.String(), " repeated=1 "); n != maxTrackedLines {
			t.Errorf("%d counts are written, want %d", n, maxTrackedLines)
		}
		out.Reset()
		time.Sleep(2*firstPause + forgetLineAfter)
		flood(3 * maxTrackedLines)
	})
}

// TestManyChildrenAtOnce: when many children start, the first ones have a line each, and the rest are
// counted. Nothing is counted twice, and after the pause each has its line again.
func TestManyChildrenAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out lockedBuffer
		log := slog.New(newDedupHandler(slog.NewTextHandler(&out, nil)))
		start := func(n int) {
			for i := range n {
				log.Info("child started", "path", fmt.Sprint("shop/", i), "pid", i)
			}
		}
		expect := func(lines int, last string) {
			t.Helper()
			synctest.Wait()
			text := strings.TrimSpace(timeOfLine.ReplaceAllString(out.String(), ""))
			if got := strings.Split(text, "\n"); len(got) != lines || got[lines-1] != "level=INFO msg="+last {
				t.Errorf("%d lines, the last one: %s", len(got), got[len(got)-1])
			}
			out.Reset()
		}
		start(1000)
		log.Warn("child ended", "path", "shop/1")
		log.Info("other", "n", 1)
		expect(maxBurstLines+2, "other n=1")
		time.Sleep(firstPause)
		expect(1, `"child started" path=shop/999 pid=999 others=979 within=10s`)
		start(maxBurstLines + 1)
		expect(maxBurstLines, `"child started" path=shop/19 pid=19`)
		time.Sleep(firstPause)
		expect(1, `"child started" path=shop/20 pid=20`)
	})
}

// lockedBuffer is a buffer that timers may write to while a test reads it.
type lockedBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

func (b *lockedBuffer) Reset() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.text.Reset()
}
