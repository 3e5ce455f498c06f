package top

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/remote/execclient"
	"github.com/selfware/selfware/internal/wire/execstream"
)

const (
	// shellPath is absolute, because a child's PATH may lack /bin.
	shellPath   = "/bin/sh"
	shellScript = "command -v bash >/dev/null && exec bash; exec " + shellPath
	// maxTypedAhead is how many bytes top reads while a shell starts. Further input waits in the terminal.
	maxTypedAhead = 64 << 10
	// maxFirstOutput is how many bytes of output are searched for the error of a container runtime.
	maxFirstOutput = 1024
	ctrlC          = "\x03"
)

// shell is a shell that is starting, is running or has failed. While it exists, input is not taken for the keys of top.
type shell struct {
	path        string
	typedAhead  string
	cancel      context.CancelFunc // cancels the start; nil until the request is sent
	firstOutput outputPrefix
	// failure stays on the screen until the user presses Esc, because the user may still be typing for the shell.
	failure string
}

func (m *model) requestShell() {
	path := m.selectedRow().path
	m.notice = m.whyNoActions()
	switch {
	case m.notice != "":
	case path == "":
		m.notice = "Select a child to open a shell in it."
	default:
		m.shell = &shell{path: path}
	}
}

func (m *model) isShellStarting() bool { return m.shell != nil && m.shell.failure == "" }

// keepInputForShell stores what the user types while a shell starts. Ctrl-C cancels the start, and the input after it
// is returned.
func (m *model) keepInputForShell(input string) (rest string) {
	input, rest, canceled := strings.Cut(input, ctrlC)
	m.shell.typedAhead += input
	if canceled {
		if m.shell.cancel != nil {
			m.shell.cancel()
		}
		m.shell, m.notice = nil, "The shell was canceled."
	}
	return rest
}

func (m *model) drawShell() []line {
	if m.isShellStarting() {
		return append([]line{nil}, m.wrapText(plain, "Opening a shell in "+m.shell.path+" …")...)
	}
	return slices.Concat([]line{nil}, m.wrapText(bold, "The shell in "+m.shell.path+" has failed"), m.wrapText(red, m.shell.failure))
}

// applyShellResult tells the user how the shell has ended, or why it has not started.
func (m *model) applyShellResult(target apitype.ExecTarget, exit execstream.Exit, err error) {
	switch {
	case errors.Is(err, execstream.ErrDisconnected):
		m.shell.failure = execclient.ExplainDisconnect(target).Error()
	case exit.Code != 0 && runtimeReportsMissingShell(string(m.shell.firstOutput)):
		m.shell.failure = fmt.Sprintf("%s has no %s. To run another program in it, use: %s -- PROGRAM", target.Path, shellPath, cmdline.Format("exec", target.Path))
	case err != nil:
		m.shell.failure = strings.ReplaceAll(err.Error(), "\n", "; ")
	case exit.Reason != "":
		m.shell.failure = "the shell was killed: " + exit.Reason
	default:
		m.shell, m.notice = nil, fmt.Sprintf("The shell in %s exited with code %d.", target.Path, exit.Code)
	}
}

// runtimeReportsMissingShell recognizes the messages with which runc and crun report that an image has no shell. If
// the command has a terminal, its start succeeds, and the runtime prints the message there.
func runtimeReportsMissingShell(message string) bool {
	return strings.Contains(message, "stat "+shellPath+": no such file") || strings.Contains(message, "`"+shellPath+"` not found")
}

// startShell sends the request for a shell in the background. When the shell runs, the event loop attaches to it.
func (s *session) startShell(ctx context.Context, sh *shell) {
	request := apitype.Exec{
		Path: sh.path, Command: []string{shellPath, "-c", shellScript},
		Terminal: &apitype.ExecTerminal{Type: os.Getenv("TERM"), Columns: uint16(s.m.width), Rows: uint16(s.m.height)},
	}
	wanted, cancel := context.WithCancel(ctx)
	sh.cancel = cancel
	s.runInBackground(ctx, func() func() {
		target, conn, err := execclient.Start(wanted, s.cfg.Client.As(s.cfg.By+", top"), request)
		if err == nil {
			context.AfterFunc(wanted, func() { conn.Close() })
		}
		return func() {
			defer cancel()
			if wanted.Err() != nil {
				return
			}
			var exit execstream.Exit
			if err == nil {
				exit, err = s.attachToShell(wanted, target, execstream.NewClient(conn))
			}
			s.m.applyShellResult(target, exit, err)
			s.state.due = true
		}
	})
}

// attachToShell gives the terminal to the shell until the shell has ended. The terminal stays in raw mode, so that it
// neither echoes nor changes the input that arrives during the switch.
func (s *session) attachToShell(ctx context.Context, target apitype.ExecTarget, command *execstream.Client) (exit execstream.Exit, err error) {
	s.term.showNormalScreen(fmt.Sprintf("Shell in %s on %s. Type exit to return to top.", target.Path, target.Node))
	defer s.term.showAlternateScreen()
	output := io.MultiWriter(s.cfg.Out, &s.m.shell.firstOutput)
	var streams sync.WaitGroup
	running, stop := context.WithCancel(ctx)
	streams.Go(func() {
		defer stop()
		exit, err = command.Wait(output, output)
	})
	resize := func() { command.Resize(uint16(s.m.width), uint16(s.m.height)) }
	resize() // the size may have changed since the request
	input := &shellInput{pending: s.m.shell.typedAhead, more: s.input, done: running.Done()}
	streams.Go(func() { command.SendInput(running, input) })
	for running.Err() == nil {
		select {
		case <-running.Done():
		case sig := <-s.signals:
			s.handleSignal(sig)
			resize()
		case apply := <-s.results: // a result may report that the terminal is gone
			apply()
		}
		if s.err != nil {
			s.m.shell.cancel()
		}
	}
	streams.Wait()
	return exit, err
}

// outputPrefix keeps the first maxFirstOutput bytes that are written to it.
type outputPrefix []byte

// Write implements io.Writer.
func (o *outputPrefix) Write(p []byte) (int, error) {
	*o = append(*o, clampedSlice(p, 0, maxFirstOutput-len(*o))...)
	return len(p), nil
}

// shellInput reads the terminal's input for a shell, until done is closed.
type shellInput struct {
	pending string
	more    <-chan string
	done    <-chan struct{}
}

// Read implements io.Reader.
func (r *shellInput) Read(p []byte) (int, error) {
	for r.pending == "" {
		select {
		case r.pending = <-r.more:
		case <-r.done:
			return 0, io.EOF
		}
	}
	n := copy(p, r.pending)
	r.pending = r.pending[n:]
	return n, nil
}
