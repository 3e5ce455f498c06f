package supervisor_test

import (
	"bytes"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/test/loopback"
	"github.com/selfware/selfware/internal/test/poll"
)

// blocks returns the Go code of docs/guides/go-library.md that is about goroutines.
func blocks(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile("../docs/guides/go-library.md")
	if err != nil {
		t.Fatal(err)
	}
	page, _, _ := strings.Cut(string(text), "\n## A node in your program")
	var all []string
	for _, part := range strings.Split(page, "```go\n")[1:] {
		code, _, _ := strings.Cut(part, "```")
		all = append(all, code)
	}
	return all
}

// flat returns code without its indentation.
func flat(code string) string {
	lines := strings.Split(code, "\n")
	for i := range lines {
		lines[i] = strings.TrimSpace(lines[i])
	}
	return strings.Join(lines, "\n")
}

// TestDocsShowExamples: the code of the page is that of examples, which run as tests.
func TestDocsShowExamples(t *testing.T) {
	examples := ""
	for _, name := range []string{"example_test.go", "example_program_test.go", "example_server_test.go", "example_health_test.go"} {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		examples += flat(string(text))
	}
	all := blocks(t)
	if len(all) < 5 {
		t.Fatalf("%d pieces of code", len(all))
	}
	_, components, _ := strings.Cut(all[0], "\n}\n\n") // of the program
	for _, code := range append(all[1:], components) {
		if !strings.Contains(examples, flat(code)) {
			t.Errorf("no example has this:\n%s", code)
		}
	}
}

// TestProgramOfTheDocs: the program with which the page begins ends well on SIGTERM, with all its work
// done, and at once on a second Ctrl-C.
func TestProgramOfTheDocs(t *testing.T) {
	addr := loopback.Reserve(t).IP(1) + ":8080"
	dir := t.TempDir()
	source, program := filepath.Join(dir, "main.go"), filepath.Join(dir, "program")
	if err := os.WriteFile(source, []byte(strings.Replace(blocks(t)[0], "localhost:8080", addr, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, source).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	start := func() (*exec.Cmd, *bytes.Buffer, <-chan error) {
		var out bytes.Buffer
		cmd := exec.CommandContext(t.Context(), program)
		cmd.Stdout, cmd.Stderr = &out, &out
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		poll.NoError(t, "the program", func() error {
			r, err := http.Get("http://" + addr + "/ann")
			if err != nil {
				return err
			}
			return r.Body.Close()
		})
		ended := make(chan error, 1)
		go func() { ended <- cmd.Wait() }()
		return cmd, &out, ended
	}

	cmd, out, ended := start()
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err != nil || out.String() != "mail for /ann\n" {
		t.Errorf("SIGTERM: %v: %s", err, out)
	}

	cmd, out, ended = start()
	unfinished, err := net.Dial("tcp", addr) // the server waits for the rest of this request
	if err != nil {
		t.Fatal(err)
	}
	defer unfinished.Close()
	if _, err := unfinished.Write([]byte("GET / HTTP/1.1\r\n")); err != nil {
		t.Fatal(err)
	}
	for {
		select {
		case err := <-ended:
			if err == nil || err.Error() != "signal: interrupt" {
				t.Errorf("Ctrl-C twice: %v: %s", err, out)
			}
			return
		case <-time.After(50 * time.Millisecond):
			_ = cmd.Process.Signal(os.Interrupt)
		}
	}
}
