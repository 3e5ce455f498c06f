package cli

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/poll"
)

const (
	tutorialPage   = "docs/tutorial.md"
	tutorialFolder = "/tmp/hello"
	tutorialPort   = "8080"
	tutorialRedis  = "6380"
)

var (
	// shellStateCommand matches commands whose effect lasts for the rest of a terminal session.
	shellStateCommand = regexp.MustCompile(`^(export|cd) `)
	// killByPID matches a command in which the reader must put a pid from the previous output.
	killByPID = regexp.MustCompile(`^kill -9 \d+$`)
	// printedPID matches the pid of instance 1 in the output of tree.
	printedPID = regexp.MustCompile(`─ 1 .*\bpid (\d+)`)
	// volumeOnN3 matches the output of volumes if the reader must kill another node than the page does.
	volumeOnN3 = regexp.MustCompile(`(?m)^hello/data +n3 `)
)

// tutorialSession stands for the reader's two terminals. It uses a temporary folder and free ports in
// place of those that the page names.
type tutorialSession struct {
	checkout    string // has only bin/
	folder      string
	redisAddr   string
	toTest      *strings.Replacer
	toPage      *strings.Replacer
	shellState  string // the export and cd commands so far
	lastOutput  string
	mustSpareN3 bool // n3 has the volume
}

// TestPagesTutorial saves the files of the tutorial, runs its "console tutorial" blocks on a cluster that
// the dev command starts, and compares the output.
func TestPagesTutorial(t *testing.T) {
	need.NotShort(t)
	need.Program(t, "curl")
	need.Program(t, "redis-server")
	need.Program(t, "redis-cli")
	t.Parallel()
	loopback.ReserveFixed(t, devAddressPrefix)
	s := newTutorialSession(t)
	blocks, _ := blocksOf(tutorialPage, pages(t)[tutorialPage])
	for _, b := range blocks {
		switch {
		case b.kind == "go":
			s.saveFile(t, "hello.go", b.text)
		case b.kind == "yaml" && strings.HasPrefix(b.text, "# hello.yaml\n"):
			s.saveFile(t, "hello.yaml", b.text)
		case b.kind == "console tutorial":
			for _, c := range b.calls(t) {
				s.typeCommand(t, b, c)
			}
		}
	}
	if s.lastOutput == "" {
		t.Errorf("%s has no commands to run", tutorialPage)
	}
}

func newTutorialSession(t *testing.T) *tutorialSession {
	t.Helper()
	s := &tutorialSession{checkout: t.TempDir(), folder: t.TempDir()}
	// Shipped files are read-only, so without root the cleanup of TempDir cannot remove them.
	t.Cleanup(func() { _ = folder.RemoveAll(s.folder) }) // that cleanup reports what is left
	if err := os.Symlink(filepath.Dir(binary), filepath.Join(s.checkout, "bin")); err != nil {
		t.Fatal(err)
	}
	ports := loopback.Reserve(t)
	port, redisPort := strconv.Itoa(ports.Port(0)), strconv.Itoa(ports.Port(1))
	s.redisAddr = "127.0.0.1:" + redisPort
	// With the page's min_ready, the rolling updates alone would take more than half a minute.
	s.toTest = strings.NewReplacer(tutorialFolder, s.folder, tutorialPort, port, tutorialRedis, redisPort, "min_ready: 5s", "min_ready: 100ms")
	s.toPage = strings.NewReplacer(s.folder, tutorialFolder)
	return s
}

func (s *tutorialSession) saveFile(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(s.folder, name), []byte(s.toTest.Replace(text)), 0o644); err != nil {
		t.Fatal(err)
	}
}

func (s *tutorialSession) typeCommand(t *testing.T, b block, c call) {
	t.Helper()
	line := s.toTest.Replace(c.text)
	switch {
	case strings.HasPrefix(line, "bin/selfware-node dev "):
		s.startDev(t, line)
	case shellStateCommand.MatchString(line):
		s.shellState += line + "\n"
	case killByPID.MatchString(line):
		pid := printedPID.FindStringSubmatch(s.lastOutput)
		if pid == nil {
			t.Fatalf("%v: %s: the previous output has no pid:\n%s", b, c.text, s.lastOutput)
		}
		s.runAndCompare(t, b, c, "kill -9 "+pid[1])
	case strings.HasPrefix(line, "kill ") && s.mustSpareN3:
		s.runAndCompare(t, b, c, strings.Replace(line, "cluster/n3/", "cluster/n2/", 1))
	case line == "selfware-node move hello/redis":
		stop := s.startPingingRedis(t)
		defer stop()
		s.runAndCompare(t, b, c, line)
	default:
		s.runAndCompare(t, b, c, line)
		s.mustSpareN3 = s.mustSpareN3 || volumeOnN3.MatchString(s.lastOutput)
	}
}

// startPingingRedis pings Redis on new connections until stop is called. The test fails if Redis answers
// with an error, as it does when it gets a connection before it has loaded its data. A connection may
// break, because Redis closes those that are open when it stops.
func (s *tutorialSession) startPingingRedis(t *testing.T) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var client sync.WaitGroup
	client.Go(func() {
		problem := poll.Try(func() string {
			answer, err := pingRedis(s.redisAddr)
			if err != nil {
				return err.Error()
			}
			if answer != "+PONG" {
				t.Errorf("Redis answered a ping with %q", answer)
			}
			if ctx.Err() == nil {
				return "the command has not finished"
			}
			return ""
		})
		if problem != "" {
			t.Errorf("pinging Redis: %s", problem)
		}
	})
	return func() {
		cancel()
		client.Wait()
	}
}

func pingRedis(addr string) (answer string, err error) {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		return "", err
	}
	if _, err := fmt.Fprint(conn, "PING\r\n"); err != nil {
		return "", err
	}
	answer, err = bufio.NewReader(conn).ReadString('\n')
	return strings.TrimSpace(answer), err
}

// startDev runs the command of the first terminal, and interrupts it when the test ends.
func (s *tutorialSession) startDev(t *testing.T, line string) {
	t.Helper()
	output, err := os.Create(filepath.Join(s.checkout, "dev.log"))
	if err != nil {
		t.Fatal(err)
	}
	defer output.Close()
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "exec "+line)
	cmd.Dir, cmd.Stdout, cmd.Stderr = s.checkout, output, output
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGINT) }
	cmd.WaitDelay = 30 * time.Second
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Wait() // it was interrupted
		if t.Failed() {
			printed, _ := os.ReadFile(output.Name())
			t.Logf("dev printed:\n%s", printed)
		}
	})
}

// runAndCompare runs a command in the second terminal. It repeats a command that changes nothing until
// the output matches the page, since the test types faster than a reader.
func (s *tutorialSession) runAndCompare(t *testing.T, b block, c call, line string) {
	t.Helper()
	began := time.Now()
	canRepeat := readOnlyCommand.MatchString(line) || strings.HasPrefix(line, "curl ")
	mismatch := ""
	poll.Try(func() string {
		code := s.runInShell(t, line)
		mismatch = ""
		if code != 0 != c.showsError() || !c.withMaskedOutput().matchesOutput(masked(s.lastOutput)) {
			mismatch = fmt.Sprintf("%v: %s: exit code %d, and it prints\n%s", b, c.text, code, s.lastOutput)
		}
		if !canRepeat {
			return ""
		}
		return mismatch
	})
	if mismatch != "" {
		t.Fatal(mismatch)
	}
	t.Logf("%v: %s (%v)\n%s", b, c.text, time.Since(began).Round(time.Millisecond), s.lastOutput)
}

func (s *tutorialSession) runInShell(t *testing.T, line string) (exitCode int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-e", "-c", s.shellState+line)
	cmd.Dir = s.checkout
	cmd.Env = append(cmd.Environ(), lab.ShortWait, "no_proxy=127.0.0.1")
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	s.lastOutput = s.toPage.Replace(string(out))
	return cmd.ProcessState.ExitCode()
}
