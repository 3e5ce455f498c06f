package runner

import (
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/selfware/selfware/internal/execstream"
	"github.com/selfware/selfware/internal/test/imagetest"
)

// A runtime sets up its terminals while the command already runs. So each case races with the runtime, and is repeated.
func TestTerminalInContainerIsReadyAtTheStart(t *testing.T) {
	s := newImageStore(t, imagetest.Options{})
	g := newRig(t, Config{Store: s})
	spec := s.spec("exec sleep 1000")
	g.start(spec)
	g.wait("c", Up)
	for _, c := range []struct{ name, command, input, want string }{
		{"it has its size", "stty size", "", "30 90"},
		{"input is echoed once, and its end arrives", "wc -c", "ping\n", "ping 5"},
	} {
		for range 5 {
			text, code := g.typeInto(spec, strings.Fields(c.command), c.input)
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

// typeInto starts a command in a child, with a terminal of 90 columns and 30 rows. It types input and Ctrl-D at once,
// and returns the command's output and exit code.
func (g *rig) typeInto(child Spec, argv []string, input string) (string, int) {
	g.Helper()
	command, err := g.Exec(g.Context(), child, execstream.Command{Argv: argv, Terminal: &execstream.Terminal{Columns: 90, Rows: 30}})
	if err != nil {
		g.Fatal(err)
	}
	defer command.Close()
	deadline := time.AfterFunc(patience, command.Close)
	defer deadline.Stop()
	stdin, stdout, _ := command.Streams()
	_, _ = io.WriteString(stdin, input) // the command may have exited
	stdin.Close()
	text, _ := io.ReadAll(stdout)
	return string(text), command.Wait().Code
}
