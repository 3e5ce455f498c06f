package logs

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

// listen plays a log daemon. next returns its next message.
func listen(t *testing.T) (socket string, next func() string) {
	t.Helper()
	socket = filepath.Join(t.TempDir(), "s")
	c, err := net.ListenPacket("unixgram", socket)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	buf := make([]byte, 128<<10)
	return socket, func() string {
		t.Helper()
		c.SetReadDeadline(time.Now().Add(patience))
		n, _, err := c.ReadFrom(buf)
		if err != nil {
			t.Fatal(err)
		}
		return string(buf[:n])
	}
}

// TestJournal writes more than socket, outbox and pipe hold.
func TestJournal(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	socket, next := listen(t)
	w := g.programOf("c", "stderr", Config{Since: time.Now(), To: toJournal, Socket: socket})
	const lines = 10_000
	go func() {
		w.WriteString(strings.TrimSuffix(count(1, lines), "\n"))
		w.Close()
	}()
	for i := 1; i <= lines; i++ {
		want := fmt.Sprintf("MESSAGE=%099d\nPRIORITY=6\nSYSLOG_FACILITY=3\nSYSLOG_IDENTIFIER=c\nSELFWARE_SOURCE=stderr\nSELFWARE_RUN=1\n", i)
		if got := next(); got != want {
			t.Fatalf("got %q, want %q", got, want)
		}
	}
	g.expect(Options{Details: true}, "run 1 started|the output of run 1 goes to the journal")
}

func TestSyslog(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	socket, next := listen(t)
	g.runOnce(Config{To: toSyslog, Socket: socket}, strings.Repeat("€", 3000)+"\n")
	form, total := regexp.MustCompile(`^<30>[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d c: €+$`), 0
	for range 2 {
		got := next()
		if total += strings.Count(got, "€"); !form.MatchString(got) {
			t.Errorf("got %.80q", got)
		}
	}
	if total != 3000 {
		t.Errorf("%d characters have arrived", total)
	}
}

func TestPrefixSetsThePriority(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	socket, next := listen(t)
	g.runOnce(Config{To: toJournal, Socket: socket}, "<3>failed\nplain\n<7><0>twice\n<8>x\n <3>x\n<4>\n<0>no end")
	for _, want := range []string{"failed 3", "plain 6", "<0>twice 7", "<8>x 6", " <3>x 6", " 4", "no end 0"} {
		got := next()
		if !strings.HasPrefix(strings.Replace(got, "\nPRIORITY=", " ", 1), "MESSAGE="+want+"\n") {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// TestLongLineKeepsItsPriority: what looks like a prefix in the middle of a line is text.
func TestLongLineKeepsItsPriority(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	socket, next := listen(t)
	w := g.programOf("c", "stdout", Config{To: toSyslog, Socket: socket})
	long := strings.Repeat("<1>", pipeSize)
	go func() {
		w.WriteString("<3>" + long + "\nplain\n")
		w.Close()
	}()
	for rest := long; rest != ""; {
		head, text, _ := strings.Cut(next(), " c: ")
		if !strings.HasPrefix(head, "<27>") || !strings.HasPrefix(rest, text) {
			t.Fatalf("got %s %.20q with %d bytes to come", head, text, len(rest))
		}
		rest = rest[len(text):]
	}
	if got := next(); !strings.HasPrefix(got, "<30>") || !strings.HasSuffix(got, " c: plain") {
		t.Errorf("got %q", got)
	}
}

func TestSyslogOnAStream(t *testing.T) {
	g, socket := newRig(t, t.TempDir(), 8<<20, 3), filepath.Join(t.TempDir(), "s")
	l, err := net.ListenUnix("unix", &net.UnixAddr{Name: socket})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	g.runOnce(Config{To: toSyslog, Socket: socket}, "a\x00b\n")
	l.SetDeadline(time.Now().Add(patience))
	c, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if got, _ := bufio.NewReader(c).ReadString('\n'); !strings.HasSuffix(got, " c: a b\n") {
		t.Errorf("got %q", got)
	}
}

func TestOutputStaysIfItCannotGo(t *testing.T) {
	t.Parallel()
	deaf, _ := listen(t)
	for socket, why := range map[string]string{deaf: "timeout", deaf + "-none": "no such file"} {
		g := newRig(t, t.TempDir(), 8<<20, 3)
		g.runOnce(Config{To: toJournal, Socket: socket}, count(1, 9000))
		g.stop()
		first, rest, _ := strings.Cut(g.text("c/stdout.log"), "\n")
		if !strings.Contains(first, "cannot go to the journal") || !strings.Contains(first, why) || !strings.HasSuffix(rest, count(2000, 9000)) {
			t.Errorf("%s, and %d bytes", first, len(rest))
		}
	}
}

func TestFileThatIsRotatedByOthers(t *testing.T) {
	g, path := newRig(t, t.TempDir(), 8<<20, 3), filepath.Join(t.TempDir(), "new/app.log")
	w := g.programOf("c", "stdout", Config{To: toFile, File: path})
	for _, text := range []string{strings.Repeat("€", 100_000) + "\n", "two\n"} {
		g.say(w, text)
		g.eventually("it is in the file", func() bool { b, _ := os.ReadFile(path); return string(b) == text })
		if err := os.Rename(path, path+".1"); err != nil {
			t.Fatal(err)
		}
	}
	g.expect(Options{}, "")
}

func TestOutputToNowhere(t *testing.T) {
	g := newRig(t, t.TempDir(), 8<<20, 3)
	g.runOnce(Config{To: toNone}, count(1, 2000))
	g.expect(Options{Details: true}, "run 1 started|the output of run 1 goes nowhere|run 1 ended: exit code 1")
}

func TestLinksOfOtherUsersAreRefused(t *testing.T) {
	dir, other := t.TempDir(), t.TempDir()
	file := filepath.Join(other, "file")
	if err := errors.Join(os.WriteFile(file, nil, 0o600), os.Symlink(file, dir+"/soft"), os.Link(file, dir+"/hard"), os.Symlink(other, dir+"/folder")); err != nil {
		t.Fatal(err)
	}
	for _, mode := range []os.FileMode{0o755, 0o777} {
		if err := os.Chmod(dir, mode); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"soft", "hard", "folder/new"} {
			f, err := openForAppend(filepath.Join(dir, name))
			if f.Close(); (err == nil) != (mode == 0o755) || err != nil && !strings.Contains(err.Error(), "is a link") {
				t.Errorf("%s in a folder with mode %o: %v", name, mode, err)
			}
		}
	}
}

// TestTargetsInASharedFolder also reaches the folder through links that only the node's user can change.
func TestTargetsInASharedFolder(t *testing.T) {
	own, shared := t.TempDir(), t.TempDir()
	socket, _ := listen(t)
	daemon, err := net.ListenPacket("unixgram", shared+"/daemon")
	if err != nil {
		t.Fatal(err)
	}
	defer daemon.Close()
	err = errors.Join(os.Chmod(own, 0o700), os.Chmod(shared, 0o777), syscall.Mkfifo(shared+"/pipe", 0o600), os.Symlink("loop", own+"/loop"),
		os.Symlink(own+"/secret", shared+"/file"), os.Symlink(socket, shared+"/socket"), os.Link(socket, shared+"/hard"),
		os.Symlink(shared+"/file", own+"/file"), os.Symlink(socket, own+"/socket"), os.Symlink("../"+filepath.Base(shared)+"/", own+"/folder"))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ to, path, refusal string }{
		{toFile, shared + "/new.log", ""},
		{toFile, own + "/folder/new.log", ""},
		{toFile, "/dev/null", ""},
		{toFile, shared + "/pipe", "not a regular file"},
		{toFile, own + "/file", "is a link"},
		{toFile, own + "/folder/file", "is a link"},
		{toFile, own + "/loop", "too many levels"},
		{toJournal, shared + "/daemon", ""},
		{toJournal, own + "/socket", ""},
		{toJournal, shared + "/socket", "is a link"},
		{toSyslog, shared + "/hard", "is a link"},
		{toSyslog, own + "/folder/socket", "is a link"},
		{toSyslog, shared + "/pipe", "not a socket"},
	} {
		target, _, err := (&Settings{To: c.to, File: c.path, Socket: c.path}).openTarget()
		if err == nil {
			target.Close()
		}
		if (err == nil) != (c.refusal == "") || !strings.Contains(fmt.Sprint(err), c.refusal) {
			t.Errorf("%s at %s: got %v, want %q", c.to, c.path, err, c.refusal)
		}
	}
	if _, err := os.Stat(own + "/secret"); !isNotExist(err) {
		t.Errorf("a link was followed: %v", err)
	}
}

// TestDescriptorAsTarget: /dev/stdout is such a path.
func TestDescriptorAsTarget(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	defer w.Close()
	f, err := openForAppend(fmt.Sprint("/dev/fd/", w.Fd()))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	f.WriteString("hello\n")
	r.SetReadDeadline(time.Now().Add(patience))
	if got, err := bufio.NewReader(r).ReadString('\n'); got != "hello\n" {
		t.Errorf("got %q, %v", got, err)
	}
}
