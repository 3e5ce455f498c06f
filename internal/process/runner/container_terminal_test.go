package runner

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/process/oci"
	"github.com/selfware/selfware/internal/test/imagetest"
	"github.com/selfware/selfware/internal/wire/execstream"
)

// A runtime sets up its terminals while the command already runs. So each case races with the runtime, and is repeated.
func TestTerminalInContainerIsReadyAtTheStart(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	spec := s.spec("exec sleep 1000")
	g.start(spec)
	g.wait("c", Up)
	printSize := "stty size"
	if runtime, _ := oci.FindRuntime(); filepath.Base(runtime) == "crun" { // it may set the size after the start
		printSize = "until stty size 2>/dev/null | grep '[1-9]'; do :; done"
	}
	for _, c := range []struct{ name, command, input, want string }{
		{"it has its size", printSize, "", "30 90"},
		{"input is echoed once, and its end arrives", "wc -c", "ping\n", "ping 5"},
	} {
		for range 5 {
			text, code := typeInto(g.execWithTerminal(spec, "sh", "-c", c.command), c.input)
			if !slices.Equal(strings.Fields(text), strings.Fields(c.want)) || code != 0 {
				t.Errorf("%s: %s wrote %q and exited with %d, want %q", c.name, c.command, text, code, c.want)
				break
			}
		}
	}
	g.Stop("c", "test")
	g.wait("c", Exited)
	g.expectNothingLeft(s)
}

func TestSignalReachesCommandWithTerminalInContainer(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	spec := s.spec("exec sleep 1000")
	g.start(spec)
	g.wait("c", Up)
	for _, sig := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP} {
		for script, want := range map[string]int{
			"exec cat": 128 + int(sig),
			// The shell runs its trap only after cat has exited, so the whole process group must get the signal.
			"trap 'exit 9' INT TERM HUP; cat": 9,
		} {
			command := g.execWithTerminal(spec, "sh", "-c", script)
			stdin, stdout, _ := command.Streams()
			fmt.Fprintln(stdin, "ping")
			var echo, answer string
			if _, err := fmt.Fscan(stdout, &echo, &answer); err != nil {
				t.Fatalf("%s: no answer: %v", script, err)
			}
			command.Signal(sig)
			if got := command.Wait(); got.Code != want {
				t.Errorf("%s, after signal %d: got %+v, want code %d", script, sig, got, want)
			}
		}
	}
	g.Stop("c", "test")
	g.wait("c", Exited)
	g.expectNothingLeft(s)
}

// execWithTerminal starts a command in a child, with a terminal of 90 columns and 30 rows. A command that hangs is
// killed.
func (g *rig) execWithTerminal(child Spec, argv ...string) execstream.Process {
	g.Helper()
	command, err := g.Exec(g.Context(), child, execstream.Command{Argv: argv, Terminal: &execstream.Terminal{Columns: 90, Rows: 30}})
	if err != nil {
		g.Fatal(err)
	}
	deadline := time.AfterFunc(patience, command.Close)
	g.Cleanup(func() {
		deadline.Stop()
		command.Close()
	})
	return command
}

// typeInto types input and Ctrl-D at once, and returns the command's output and exit code.
func typeInto(command execstream.Process, input string) (string, int) {
	stdin, stdout, _ := command.Streams()
	_, _ = io.WriteString(stdin, input) // the command may have exited
	stdin.Close()
	text, _ := io.ReadAll(stdout)
	return string(text), command.Wait().Code
}
