package logs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/poll"
)

// patience is the deadline of every wait. It is reached only by a test that fails.
const patience = 20 * time.Second

// rig is a store that runs.
type rig struct {
	testing.TB
	*Store
	dir  string
	stop func() // ends Run and closes the store; once
}

func newRig(t testing.TB, dir string, most int64, keep int) *rig {
	t.Helper()
	s, err := Open(dir, most, keep, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return startRig(t, s, dir)
}

func startRig(t testing.TB, s *Store, dir string) *rig {
	g := &rig{TB: t, Store: s, dir: dir}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		s.Run()
	}()
	g.stop = func() {
		g.stop = func() {}
		s.Stop()
		<-ended
		s.Close()
	}
	t.Cleanup(func() { g.stop() })
	return g
}

// program gives the end of a pipe that a program would write to.
func (g *rig) program(name, kind string) *os.File {
	g.Helper()
	return g.programOf(name, kind, Config{Since: time.Now()})
}

func (g *rig) programOf(name, kind string, cfg Config) *os.File {
	g.Helper()
	var p [2]int
	if err := unix.Pipe2(p[:], unix.O_CLOEXEC); err != nil {
		g.Fatal(err)
	}
	if err := unix.SetNonblock(p[0], true); err != nil {
		g.Fatal(err)
	}
	if err := g.Watch(g.NewStream(name, kind, &cfg, p[0])); err != nil {
		g.Fatal(err)
	}
	w := os.NewFile(uintptr(p[1]), "pipe of "+name)
	g.Cleanup(func() { w.Close() })
	return w
}

// write has a program write text and end, and waits until all of it is in the log.
func (g *rig) write(name, kind, text string) {
	g.Helper()
	w := g.program(name, kind)
	g.say(w, text)
	w.Close()
	g.ended(name, kind)
}

func (g *rig) say(w *os.File, text string) {
	g.Helper()
	if _, err := w.WriteString(text); err != nil {
		g.Fatal(err)
	}
}

// ended waits until no stream of a log is open.
func (g *rig) ended(name, kind string) {
	g.Helper()
	g.eventually("the stream has ended", func() bool {
		g.mu.Lock()
		defer g.mu.Unlock()
		return g.logs[name] == nil || !slices.ContainsFunc(g.logs[name].streams, func(s *Stream) bool { return s.source == kind })
	})
}

// lost waits until n bytes of a log are counted as lost.
func (g *rig) lost(name, kind string, n int64) {
	g.Helper()
	g.eventually("the loss is counted", func() bool {
		l := g.acquireLog(name)
		defer l.release()
		l.mu.Lock()
		defer l.mu.Unlock()
		return l.fileForSource(kind).lostBytes == n
	})
}

func (g *rig) eventually(what string, ok func() bool) {
	g.Helper()
	poll.Until(g, what, ok)
}

// text is what a file of the store holds.
func (g *rig) text(path string) string {
	g.Helper()
	b, err := os.ReadFile(filepath.Join(g.dir, path))
	if strings.HasSuffix(path, gzipExt) {
		b, err = exec.Command("gzip", "-dc", filepath.Join(g.dir, path)).Output()
	}
	if err != nil {
		g.Fatal(err)
	}
	return string(b)
}

// compressed waits until all rotated files of a log are.
func (g *rig) compressed(name string) {
	g.Helper()
	g.eventually("all is compressed", func() bool {
		plain, _ := filepath.Glob(filepath.Join(g.dir, name, "*[0-9]"))
		return len(plain) == 0
	})
}

// read returns "stream:text" of all lines.
func (g *rig) read(name string, opt Options) []string {
	g.Helper()
	var lines []string
	err := g.Read(g.Context(), name, opt, func(l Line) error {
		lines = append(lines, l.Stream+":"+l.Text)
		return nil
	})
	if err != nil {
		g.Fatal(err)
	}
	return lines
}

func TestTail(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	g.write("shop/web", "stdout", "o1\no2\no3\nend")
	g.write("shop/web", "stderr", "e1\ne2\ne3\n")
	for _, c := range []struct {
		opt  Options
		want string
	}{
		{Options{}, "stdout:o1 stdout:o2 stdout:o3 stdout:end stderr:e1 stderr:e2 stderr:e3"},
		{Options{Tail: 2}, "stdout:o3 stdout:end stderr:e2 stderr:e3"},
		{Options{Last: 4}, "stdout:end stderr:e1 stderr:e2 stderr:e3"},
		{Options{Tail: 1, Stream: "stderr"}, "stderr:e3"},
		{Options{Tail: 9, Stream: "stdout"}, "stdout:o1 stdout:o2 stdout:o3 stdout:end"},
		{Options{Tail: -1, Stream: "both"}, ""},
	} {
		if got := strings.Join(g.read("shop/web", c.opt), " "); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.opt, got, c.want)
		}
	}
}

func TestUnknownNames(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	g.write("shop/web", "stdout", "")
	g.write("loud", "stdout", "loud\n")
	none := func(Line) error { return nil }
	for _, name := range []string{"nobody", "shop", "shop/web/stdout.log", "loud/stdout.log"} {
		if err := g.Read(t.Context(), name, Options{}, none); !errors.Is(err, ErrNone) {
			t.Errorf("%s: got %v", name, err)
		}
	}
	for _, name := range []string{"", ".", "..", "../run", "/etc", "a//b", "a/../../b"} {
		if err := g.Read(t.Context(), name, Options{}, none); err == nil || errors.Is(err, ErrNone) {
			t.Errorf("%q: got %v, want it refused", name, err)
		}
	}
	if err := g.Read(t.Context(), "shop/web", Options{Stream: "stdin"}, none); err == nil {
		t.Error("a wrong stream is accepted")
	}
	if got := g.read("shop/web", Options{}); len(got) != 0 {
		t.Errorf("a silent program wrote %q", got)
	}
}

func TestLogsDoNotLeaveTheirFolder(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	secret := filepath.Join(t.TempDir(), "stdout.log")
	if err := os.WriteFile(secret, []byte("secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(filepath.Dir(secret), filepath.Join(g.dir, "link")); err != nil {
		t.Fatal(err)
	}
	err := g.Read(t.Context(), "link", Options{}, func(l Line) error { t.Errorf("got %q", l.Text); return nil })
	if err == nil {
		t.Error("a link out of the log folder was followed")
	}
}

// count gives the numbers from a to b in lines of 100 bytes.
func count(a, b int) string {
	var text strings.Builder
	for i := a; i <= b; i++ {
		fmt.Fprintf(&text, "%099d\n", i)
	}
	return text.String()
}

func TestRotation(t *testing.T) {
	g := newRig(t, t.TempDir(), 1000, 2)
	g.write("c", "stdout", count(1, 45))
	g.compressed("c")
	for name, lines := range map[string]int{"stdout.log": 5, "stdout.log.1.gz": 10, "stdout.log.2.gz": 10} {
		if n := len(g.text("c/" + name)); n != lines*100 {
			t.Errorf("%s has %d bytes, want %d", name, n, lines*100)
		}
	}
	if _, err := os.Stat(filepath.Join(g.dir, "c/stdout.log.3.gz")); err == nil {
		t.Error("more files are kept than asked for")
	}
	got := g.read("c", Options{Tail: 17, Stream: "stdout"})
	if len(got) != 17 || got[0] != fmt.Sprintf("stdout:%099d", 29) || got[16] != fmt.Sprintf("stdout:%099d", 45) {
		t.Errorf("the tail over two files has %d lines: %q", len(got), got)
	}
	if got := g.read("c", Options{Tail: 1000, Stream: "stdout"}); len(got) != 25 {
		t.Errorf("all files together have %d lines, want 25", len(got))
	}
}

// TestLineWithoutEndIsRotated writes one line far beyond the limit.
func TestLineWithoutEndIsRotated(t *testing.T) {
	g := newRig(t, t.TempDir(), 1000, 3)
	long := strings.Repeat("x", 200000)
	g.write("c", "stdout", long+"\nshort\n")
	total := 0
	g.compressed("c")
	names, _ := filepath.Glob(filepath.Join(g.dir, "c/stdout.log*"))
	for _, name := range names {
		b := g.text("c/" + filepath.Base(name))
		if total += len(b); len(b) > 1000+2*maxOvershoot {
			t.Errorf("%s has %d bytes", name, len(b))
		}
	}
	if total != 200007 {
		t.Errorf("%d bytes are kept, want 200007", total)
	}
	got := strings.ReplaceAll(strings.Join(g.read("c", Options{Stream: "stdout"}), " "), "stdout:", "")
	if got != long+" short" {
		t.Errorf("read back %d bytes", len(got))
	}
}

// follower collects what Read emits until it is stopped.
type follower struct {
	*rig
	lines  chan Line
	ended  chan error
	cancel context.CancelFunc
}

func (g *rig) followed(name string, opt Options) *follower {
	g.Helper()
	ctx, cancel := context.WithCancel(g.Context())
	f := &follower{rig: g, lines: make(chan Line), ended: make(chan error, 1), cancel: cancel}
	opt.Follow = true
	go func() {
		f.ended <- g.Read(ctx, name, opt, func(l Line) error {
			select {
			case f.lines <- l:
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		})
	}()
	return f
}

func (f *follower) next() Line {
	f.Helper()
	select {
	case l := <-f.lines:
		return l
	case err := <-f.ended:
		f.Fatal("following ended: ", err)
	case <-time.After(patience):
		f.Fatal("no line comes")
	}
	return Line{}
}

func TestFollowOverRotationAndNewStreams(t *testing.T) {
	g := newRig(t, t.TempDir(), 1000, 100)
	g.write("c", "stdout", "first\n")
	f := g.followed("c", Options{Stream: "stdout"})
	if l := f.next(); l.Text != "first" || l.Stream != "stdout" {
		t.Fatalf("got %+v", l)
	}
	for i := 1; i <= 250; i++ {
		if i%50 == 1 {
			g.write("c", "stdout", count(i, i+49))
		}
		if l := f.next(); l.Text != fmt.Sprintf("%099d", i) {
			t.Fatalf("line %d is %q", i, l.Text)
		}
	}
	f.cancel()
	if err := <-f.ended; !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v", err)
	}
}

func TestFollowBothUntilTheStoreStops(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	g.write("c", "stdout", "")
	f := g.followed("c", Options{})
	g.write("c", "stdout", "out\n")
	g.write("c", "stderr", "err\n")
	got := []string{f.next().Text, f.next().Text}
	slices.Sort(got)
	if !slices.Equal(got, []string{"err", "out"}) {
		t.Fatalf("got %q", got)
	}
	g.stop()
	if err := <-f.ended; err != nil {
		t.Fatalf("the end of the store ends a follower without error, got %v", err)
	}
}

// TestStopWhileALineIsRead: the files of a follower may be closed while it reads.
func TestStopWhileALineIsRead(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	g.write("c", "stdout", "out\n")
	err := g.Read(t.Context(), "c", Options{Follow: true}, func(Line) error { g.stop(); return nil })
	if err != nil {
		t.Errorf("the end of the store ends a follower without error, got %v", err)
	}
}

func TestFollowersAreBounded(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	for range maxFollowers {
		if _, err := g.addFollower("c"); err != nil {
			t.Fatal(err)
		}
	}
	err := g.Read(t.Context(), "c", Options{Follow: true}, func(Line) error { return nil })
	if !errors.Is(err, ErrTooManyFollowers) {
		t.Fatalf("got %v", err)
	}
}

// TestOpenFilesAreBounded has more programs write than files may be open, twice each.
func TestOpenFilesAreBounded(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	programs := make([]*os.File, maxOpenLogs+50)
	for i := range programs {
		programs[i] = g.program(fmt.Sprint(i), "stdout")
	}
	for _, text := range []string{"one\n", "two\n"} {
		for _, w := range programs {
			g.say(w, text)
		}
		for i := range programs {
			g.eventually("all is written", func() bool {
				b, _ := os.ReadFile(filepath.Join(g.dir, fmt.Sprint(i), "stdout.log"))
				return strings.HasSuffix(string(b), text)
			})
		}
		g.mu.Lock()
		n := len(g.openFiles)
		g.mu.Unlock()
		if n > maxOpenLogs {
			t.Errorf("%d log files are open", n)
		}
	}
	if got := g.text("0/stdout.log"); got != "one\ntwo\n" {
		t.Errorf("got %q", got)
	}
}

// TestFullDiskDoesNotBlock fills a tiny file system. A program must be able to write on, and
// the log must tell the gap once there is room again.
func TestFullDiskDoesNotBlock(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("needs root")
	}
	dir := t.TempDir()
	if out, err := exec.Command("mount", "-t", "tmpfs", "-o", "size=128k", "none", dir).CombinedOutput(); err != nil {
		t.Skipf("cannot mount: %s", out)
	}
	t.Cleanup(func() { exec.Command("umount", "-l", dir).Run() })
	g := newRig(t, dir, 8<<20, 3)
	w := g.program("c", "stdout")
	g.say(w, "begin\n"+strings.Repeat("x", 1_000_000))
	g.eventually("the pipe is empty", func() bool {
		n, err := unix.IoctlGetInt(int(w.Fd()), unix.TIOCINQ)
		return err == nil && n == 0
	})
	if err := os.Truncate(filepath.Join(dir, "c/stdout.log"), 6); err != nil { // "begin\n": an operator makes room
		t.Fatal(err)
	}
	g.say(w, "end\n")
	w.Close()
	g.ended("c", "stdout")
	text := g.text("c/stdout.log")
	if !strings.HasPrefix(text, "begin\n") || !strings.HasSuffix(text, "end\n") ||
		!strings.Contains(text, "bytes of output are missing here: ") || !strings.Contains(text, "no space left") {
		t.Fatalf("the gap is not told: %.300q", text)
	}
}

// TestLogThatCannotBeOpened needs no root: a folder stands where the log should be.
func TestLogThatCannotBeOpened(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	obstacle := filepath.Join(g.dir, "c/stdout.log")
	if err := os.MkdirAll(obstacle, 0o700); err != nil {
		t.Fatal(err)
	}
	w := g.program("c", "stdout")
	g.say(w, "lost\n")
	g.lost("c", "stdout", 5)
	if err := os.Remove(obstacle); err != nil {
		t.Fatal(err)
	}
	g.say(w, "kept\n")
	w.Close()
	g.ended("c", "stdout")
	if text := g.text("c/stdout.log"); !strings.HasPrefix(text, "[selfware: 5 bytes of output are missing here: ") || !strings.HasSuffix(text, "kept\n") {
		t.Fatalf("got %q", text)
	}
}

// TestDrain: a program has ended, and another one still holds its pipe.
func TestDrain(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	w := g.program("c", "stdout")
	g.say(w, "last words")
	g.mu.Lock()
	for _, s := range g.streams {
		s.Drain()
	}
	g.mu.Unlock()
	g.ended("c", "stdout")
	if got := g.text("c/stdout.log"); got != "last words\n" {
		t.Errorf("got %q", got)
	}
	if _, err := w.WriteString("more"); !errors.Is(err, unix.EPIPE) {
		t.Errorf("the pipe is still read: %v", err)
	}
}

// TestTailOfAProgram: the end of its output is known as soon as it has ended, wherever it is: in the
// file, or in the pipe. It is in the file all the same, and only once.
func TestTailOfAProgram(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	p := make([]int, 2)
	if err := unix.Pipe2(p, unix.O_CLOEXEC|unix.O_NONBLOCK); err != nil {
		t.Fatal(err)
	}
	w := os.NewFile(uintptr(p[1]), "pipe")
	s := g.NewStream("c", "stderr", &Config{}, p[0])
	if s.Tail() != "" {
		t.Error("nobody wants its tail")
	}
	s.KeepTail()
	long := strings.Repeat("x", 3*maxTailBytes) + "\n"
	g.say(w, long)
	s.copyOnce()
	g.say(w, "cannot read config\n") // nobody reads this yet
	w.Close()
	if got, want := s.Tail(), (long + "cannot read config\n")[len(long)+19-maxTailBytes:]; got != want {
		t.Errorf("the tail has %d bytes, want %d: ...%s", len(got), len(want), got[max(0, len(got)-30):])
	}
	s.flushAndClose()
	if s.Tail() == "" {
		t.Error("the tail is gone with the pipe")
	}
	if got := g.text("c/stderr.log"); got != long+"cannot read config\n" {
		t.Errorf("the log has %d bytes", len(got))
	}
}

func TestSlowFollowerLearnsOfDeletedFiles(t *testing.T) {
	g := newRig(t, t.TempDir(), 1000, 2)
	g.write("c", "stdout", "first\nsecond\n")
	f := g.followed("c", Options{Stream: "stdout", Details: true})
	first := f.next() // the follower now waits to deliver the second line
	g.write("c", "stdout", count(1, 100))
	missing := 0
	for l := f.next(); l.Text != fmt.Sprintf("%099d", 100); l = f.next() {
		if l.Event == EventMissing {
			missing++
		}
	}
	if missing != 1 {
		t.Errorf("%d lines say that files are missing, want 1", missing)
	}
	for _, c := range []struct {
		opt  Options
		want bool
	}{{Options{Since: first.Time, Resumes: true}, true}, {Options{Since: first.Time}, false}, {Options{Since: time.Now(), Resumes: true}, false}} {
		c.opt.All, c.opt.Details = true, true
		if got := strings.Contains(strings.Join(g.read("c", c.opt), "\n"), "rotated faster"); got != c.want {
			t.Errorf("%+v: the log says that files are missing: %v", c.opt, got)
		}
	}
}
