package logs

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"golang.org/x/sys/unix"
)

// tell writes a text and waits until the store has taken it from the pipe.
func (g *rig) tell(w *os.File, text string) {
	g.Helper()
	g.say(w, text)
	g.eventually("the pipe is empty", func() bool {
		n, err := unix.IoctlGetInt(int(w.Fd()), unix.TIOCINQ)
		return err == nil && n == 0
	})
}

// runOnce is a whole run of the child c.
func (g *rig) runOnce(cfg Config, text string) {
	g.Helper()
	cfg.Since = time.Now()
	w := g.programOf("c", "stdout", cfg)
	g.say(w, text)
	w.Close()
	g.Ended("c", cfg, "exit code 1")
}

// expect compares the lines of c, joined by "|".
func (g *rig) expect(opt Options, want string) {
	g.Helper()
	got := strings.NewReplacer("stdout:", "", "selfware:", "").Replace(strings.Join(g.read("c", opt), "|"))
	if got != want {
		g.Errorf("%+v:\ngot  %.500s\nwant %.500s", opt, got, want)
	}
}

func (g *rig) put(path, text string) {
	g.Helper()
	path = filepath.Join(g.dir, path)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		g.Fatal(err)
	}
}

// TestLinesKeepTheirOrder holds reading and following against a list, while lines arrive in parts and
// files are rotated and compressed.
func TestLinesKeepTheirOrder(t *testing.T) {
	g, rng := newRig(t, t.TempDir(), 1000, 100), rand.New(rand.NewPCG(1, 2))
	pipes := []*os.File{g.program("c", "stdout"), g.program("c", "stderr")}
	f := g.followed("c", Options{All: true})
	var all []string
	for i := range 150 {
		k, text := rng.IntN(2), fmt.Sprint(i, strings.Repeat("ü", rng.IntN(60)))
		cut := rng.IntN(len(text))
		g.tell(pipes[k], text[:cut])
		g.tell(pipes[k], text[cut:]+"\n")
		all = append(all, Streams[k]+":"+text)
		opt := Options{Last: 1 + rng.IntN(60), Grep: regexp.MustCompile([]string{"", "1", "7ü"}[rng.IntN(3)])}
		want := slices.DeleteFunc(slices.Clone(all), func(l string) bool { return !opt.Grep.MatchString(l) })
		if got := g.read("c", opt); !slices.Equal(got, want[max(0, len(want)-opt.Last):]) {
			t.Fatalf("after line %d, %+v: %q", i, opt, got)
		}
	}
	for _, want := range all {
		if l := f.next(); l.Stream+":"+l.Text != want {
			t.Fatalf("the follower got %+v, want %s", l, want)
		}
	}
}

func TestRunsAreNumberedAndSelected(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	g.runOnce(Config{Epoch: 7}, "a\nb")
	g.runOnce(Config{Epoch: 8}, "")
	g.stop()
	g = newRig(t, g.dir, 8<<20, 3)
	middle := time.Now()
	g.tell(g.programOf("c", "stderr", Config{Epoch: 8, Source: "before_start", Since: middle}), "hook\n") // the same epoch again
	g.runOnce(Config{Epoch: 8}, "c\n")
	third := "run 3 started|hook|c|run 3 ended: exit code 1"
	g.expect(Options{Details: true}, "run 1 started|a|b|run 1 ended: exit code 1|run 2 started|run 2 ended: exit code 1|"+third)
	g.expect(Options{Details: true, Since: middle}, third)
	g.expect(Options{Details: true, Last: 1}, "c|run 3 ended: exit code 1")
	g.expect(Options{Details: true, Tail: -1}, "")
	g.expect(Options{Details: true, Stream: "stdout"}, "a|b|c")
	g.expect(Options{Run: 1, Last: 1}, "b")
	g.expect(Options{Run: -1}, "hook|c")
	g.expect(Options{Run: -3}, "a|b")
	g.expect(Options{Epoch: 7}, "a|b")
	for _, n := range []int{4, -4} {
		if err := g.Read(t.Context(), "c", Options{Run: n}, nil); !errors.Is(err, ErrNone) {
			t.Errorf("run %d: %v", n, err)
		}
	}
	g.runOnce(Config{Epoch: 9, Number: 40}, "job\n")
	g.expect(Options{Run: 40}, "job")
}

// TestNextStoreGoesOn: the agent is replaced in the middle of a character, and again before the end of
// the run was acknowledged.
func TestNextStoreGoesOn(t *testing.T) {
	g, cfg := newRig(t, t.TempDir(), 8<<20, 3), Config{Epoch: 7, Since: time.Now()}
	for i, text := range []string{"gr\xc3", "\xbcn\n", ""} {
		g.tell(g.programOf("c", "stdout", cfg), text)
		if i > 0 {
			g.Ended("c", cfg, "well")
		}
		g.stop()
		g = newRig(t, g.dir, 8<<20, 3)
	}
	g.expect(Options{Details: true}, "run 1 started|grün|run 1 ended: well")
}

func TestLongLinesAreWhole(t *testing.T) {
	g := newRig(t, t.TempDir(), 1<<20, 9)
	long, longer := strings.Repeat("€", 500_000), strings.Repeat("€", maxLine/2)
	g.write("c", "stdout", long+"\n")
	g.expect(Options{Last: 1}, long)
	g.write("c", "stdout", longer+"\n")
	f := g.followed("c", Options{Last: 1, Details: true})
	if a, b := f.next(), f.next(); !a.Partial || b.Partial || !utf8.ValidString(a.Text) || a.Text+b.Text != longer {
		t.Errorf("pieces of %d and %d bytes", len(a.Text), len(b.Text))
	}
}

func TestHalfLineIsFollowed(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	w := g.program("c", "stdout")
	f, plain := g.followed("c", Options{Details: true, Stream: "stdout"}), g.followed("c", Options{})
	g.say(w, "loading \xe2\x82")
	if l := f.next(); l.Text != "loading " || !l.Partial {
		t.Errorf("got %+v", l)
	}
	g.say(w, "\xac\n")
	if l, whole := f.next(), plain.next(); l.Text != "€" || l.Partial || whole != (Line{Stream: "stdout", Text: "loading €"}) {
		t.Errorf("got %+v and %+v", l, whole)
	}
}

func TestFollowOverTruncationAndDeletion(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	w, path := g.program("c", "stdout"), filepath.Join(g.dir, "c/stdout.log")
	g.tell(w, "first\n")
	f := g.followed("c", Options{})
	f.next()
	for i, clear := range []func(string) error{func(p string) error { return os.Truncate(p, 0) }, os.Remove} {
		if err := clear(path); err != nil {
			t.Fatal(err)
		}
		want := fmt.Sprint("a longer line ", i)
		if g.tell(w, want+"\n"); f.next().Text != want {
			t.Errorf("the follower has not got %q", want)
		}
		g.expect(Options{Run: 1}, want)
	}
}

// TestFilesWithoutIndex: 042555e wrote before this version, and after it.
func TestFilesWithoutIndex(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	g.put("c/stdout.log.1", "1\n")
	g.put("c/stdout.log", "2\n")
	g.put("c/stderr.log", "e\n")
	g.runOnce(Config{}, "3\n")
	g.expect(Options{}, "stderr:e|1|2|3")
	g.put("c/stdout.log", "2\n3\n4\n")
	g.runOnce(Config{MaxAge: month}, "5\n")
	g.expect(Options{}, "stderr:e|1|2|3|4|5")
	g.expect(Options{Since: time.Unix(1, 0)}, "3|5")
	g.put("c/stdout.log", "6\n7\n8\n9\n") // it has rotated the file, and left the index
	g.expect(Options{Since: time.Unix(1, 0)}, "")
	g.expireAllLogs(time.Now().Add(2 * month))
	if g.compressRotatedFiles("c"); g.text("c/stdout.log.1") != "1\n" {
		t.Error("its file has changed")
	}
}

const month = 30 * 24 * time.Hour

func TestLogsStayWithoutMaxAge(t *testing.T) {
	for _, settings := range []Settings{{}, {MaxSize: 1000, Keep: 5}} {
		g := newRig(t, t.TempDir(), 1000, 5)
		g.runOnce(Config{MaxAge: time.Hour}, "an earlier revision had max_age\n")
		g.runOnce(Config{Settings: settings}, count(1, 35))
		g.stop()
		g = newRig(t, g.dir, 1000, 5)
		g.expireAllLogs(time.Now().Add(120 * month))
		if got := g.read("c", Options{}); len(got) != 36 {
			t.Errorf("%+v: %d lines are left", settings, len(got))
		}
	}
}

func TestOldFilesAreDeleted(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	g.runOnce(Config{MaxSize: 1000, Keep: 1, MaxAge: 2 * time.Hour}, count(1, 35))
	g.stop()
	g = newRig(t, g.dir, 8<<20, 3)
	w := g.programOf("other", "stdout", Config{MaxAge: month})
	g.tell(w, "old\n")
	g.eventually("the line is in its file", func() bool {
		text, _ := os.ReadFile(filepath.Join(g.dir, "other/stdout.log"))
		return string(text) == "old\n"
	})
	if g.expireAllLogs(time.Now().Add(time.Hour)); len(g.read("c", Options{})) != 15 {
		t.Errorf("left: %q", g.read("c", Options{}))
	}
	g.eventually("the log is gone", func() bool {
		g.expireAllLogs(time.Now().Add(3 * time.Hour))
		_, err := os.Stat(filepath.Join(g.dir, "c"))
		return isNotExist(err)
	})
	later := time.Now().Add(month + time.Hour)
	if err := os.Chtimes(filepath.Join(g.dir, "other/stdout.log"), later, later); err != nil { // it is still written to
		t.Fatal(err)
	}
	g.expireAllLogs(later)
	if g.compressed("other"); g.text("other/stdout.log.1.gz") != "old\n" {
		t.Error("a file with an old first line is not rotated")
	}
	g.expireAllLogs(later.Add(2 * month))
	g.tell(w, "new\n")
	if got := g.read("other", Options{Run: -1}); !slices.Equal(got, []string{"stdout:new"}) {
		t.Errorf("got %q", got)
	}
}

func TestNameOfExpiredLogIsForgotten(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	g.runOnce(Config{MaxAge: time.Hour}, "last run\n")
	g.expect(Options{}, "last run")
	g.eventually("the log is gone", func() bool {
		g.expireAllLogs(time.Now().Add(2 * time.Hour))
		_, err := os.Stat(filepath.Join(g.dir, "c"))
		return isNotExist(err)
	})
	ignore := func(Line) error { return nil }
	if err := g.Read(t.Context(), "c", Options{}, ignore); !errors.Is(err, ErrNone) {
		t.Errorf("the store still knows the log: Read returned %v, want ErrNone", err)
	}
}

// FuzzDamagedFiles: whatever an index and an older file hold, the lines of the current file are read.
func FuzzDamagedFiles(f *testing.F) {
	good := record{length: 2, sum: checksumChunkStart([]byte("a\n")), stamp: 1}.encode()
	f.Add(string(good)+strings.Repeat("\x00", 50), "")
	f.Add(strings.Repeat("\xff", recordSize)+string(good), "\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\x03abc")
	f.Add("", "no gzip")
	f.Fuzz(func(t *testing.T, index, packed string) {
		g := newRig(t, t.TempDir(), 8<<20, 3)
		for name, text := range map[string]string{"log": "a\nb\n", "idx": index, "log.1.gz": packed, "idx.1.gz": packed} {
			g.put("c/stdout."+name, text)
		}
		g.write("c", "stdout", "c\n")
		if got := strings.Join(g.read("c", Options{}), " "); !strings.HasSuffix(got, "a stdout:b stdout:c") {
			t.Errorf("got %q", got)
		}
	})
}
