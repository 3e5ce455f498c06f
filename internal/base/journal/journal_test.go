package journal

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// TestLines: each line has its priority, and no time. What values contain changes nothing.
func TestLines(t *testing.T) {
	var out bytes.Buffer
	log := slog.New(newJournalHandler(&out, &slog.HandlerOptions{Level: slog.LevelDebug}))
	part := log.With("part", "raft")
	log.Debug("a")
	log.Info("b", "why", "two\n<3>lines\x1b[31m\x00")
	log.Log(t.Context(), slog.LevelInfo+2, "c")
	part.Warn("d\n<7>e")
	part.WithGroup("g").Error("f", "error", errors.New("<7>"))
	const want = `<7>level=DEBUG msg=a
<6>level=INFO msg=b why="two\n<3>lines\x1b[31m\x00"
<5>level=INFO+2 msg=c
<4>level=WARN msg="d\n<7>e" part=raft
<3>level=ERROR msg=f part=raft g.error=<7>
`
	if out.String() != want {
		t.Errorf("got\n%swant\n%s", out.String(), want)
	}
}

// TestTextOfManyLines: a text that is not from a log has its priority in each line, and in each part of a
// long one.
func TestTextOfManyLines(t *testing.T) {
	got := prefixWithPriority(slog.LevelError, "a\n\n"+strings.Repeat("x", maxLineBytes+1)+"\nend")
	if want := "<3>a\n<3>\n<3>" + strings.Repeat("x", maxLineBytes) + "\n<3>x\n<3>end"; got != want {
		t.Errorf("got %d bytes, %.20q", len(got), got)
	}
}

// TestOnlyTheJournalIsTheJournal: the variable alone is not enough, since it is inherited by programs
// whose stderr is something else.
func TestOnlyTheJournalIsTheJournal(t *testing.T) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(pair[0])
	defer unix.Close(pair[1])
	var s unix.Stat_t
	if err := unix.Fstat(pair[0], &s); err != nil {
		t.Fatal(err)
	}
	name := fmt.Sprintf("%d:%d", s.Dev, s.Ino)
	if !isJournal(pair[0], name) {
		t.Error("the journal is not recognized")
	}
	for _, other := range []string{"", ":", name + "0", "0" + name} {
		if isJournal(pair[0], other) {
			t.Errorf("%q is taken for the name of the journal %s", other, name)
		}
	}
	if isJournal(pair[1], name) || isJournal(-1, name) {
		t.Error("something else is taken for the journal")
	}
}

// TestTextElsewhere: what is not for the journal stays as it is.
func TestTextElsewhere(t *testing.T) {
	if Connected() {
		t.Skip("this test runs under systemd")
	}
	if got := Text(slog.LevelError, "a\x1b\nb"); got != "a\x1b\nb" {
		t.Errorf("got %q", got)
	}
	if _, marked := NewHandler(slog.LevelInfo).(*journalHandler); marked {
		t.Error("the log on stderr has priorities", os.Getenv(Env))
	}
}
