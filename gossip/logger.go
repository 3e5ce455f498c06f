package gossip

import (
	"context"
	"log"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/selfware/selfware/internal/base/journal"
)

const (
	maxLinesPerWindow = 50               // memberlist lines per window; a node with a different key causes a line per packet
	logWindow         = 10 * time.Second // length of a window
)

// logBridge writes the lines of memberlist to slog, with the level that is in their prefix.
type logBridge struct {
	log *slog.Logger

	mu      sync.Mutex
	since   time.Time // start of the window
	lines   int       // written in this window
	dropped int       // dropped in this window
}

func newMemberlistLogger(l *slog.Logger) *log.Logger {
	return log.New(&logBridge{log: l}, "", 0)
}

// Write logs one line. Package log calls it once for each line.
func (b *logBridge) Write(line []byte) (int, error) {
	level, text := parseLogLine(string(line))
	if !b.log.Enabled(context.Background(), level) {
		return len(line), nil
	}
	pass, dropped := b.allowLine(time.Now())
	if dropped > 0 {
		b.log.Warn("gossip: log lines left out", "lines", dropped, "window", logWindow)
	}
	if pass {
		b.log.Log(context.Background(), level, text)
	}
	return len(line), nil
}

// allowLine applies the rate limit and reports whether a line may be logged. At the beginning of a
// window it also returns how many lines were dropped in the previous window.
func (b *logBridge) allowLine(now time.Time) (pass bool, dropped int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if now.Sub(b.since) >= logWindow {
		dropped = b.dropped
		b.since = now
		b.lines = 0
		b.dropped = 0
	}
	if b.lines >= maxLinesPerWindow {
		b.dropped++
		return false, dropped
	}
	b.lines++
	return true, dropped
}

// parseLogLine splits "[WARN] memberlist: text" into level and "gossip: text".
func parseLogLine(line string) (slog.Level, string) {
	level := slog.LevelInfo
	line = strings.TrimSpace(line)
	if rest, ok := strings.CutPrefix(line, "["); ok {
		if word, text, ok := strings.Cut(rest, "]"); ok {
			line = strings.TrimSpace(text)
			switch word {
			case "DEBUG":
				level = slog.LevelDebug
			case "WARN":
				level = slog.LevelWarn
			case "ERR", "ERROR":
				level = slog.LevelError
			}
		}
	}
	line = strings.TrimPrefix(line, "memberlist: ")
	if isRoutineMemberlistLine(line) {
		level = slog.LevelDebug
	}
	return level, "gossip: " + line
}

// isRoutineMemberlistLine reports whether a line is only about a node that has just started or stopped. Such
// lines are not needed: the table of members says who is alive, and the leader decides who is lost.
func isRoutineMemberlistLine(line string) bool {
	for _, begin := range []string{"Got ping for unexpected node ", "Refuting a suspect message ", "Failed fallback TCP ping: "} {
		if strings.HasPrefix(line, begin) {
			return true
		}
	}
	text, _, _ := strings.Cut(line, " from=") // the address follows the error
	return (strings.HasPrefix(line, "Failed ") || strings.HasPrefix(line, "Push/Pull with ")) && journal.IsAbsence(text)
}
