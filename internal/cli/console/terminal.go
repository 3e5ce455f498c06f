package console

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/urfave/cli/v2"
	"golang.org/x/term"

	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/tty"
)

// unfinishedControl matches the start of a line end or a color at the end of a write.
var unfinishedControl = regexp.MustCompile("(\r|\x1b(\\[[0-9;]*)?)$")

// FilterIfTerminal returns a writer for stdout or stderr. If f is a terminal, control characters are
// shown as codes, so that text from other users or from programs cannot send commands to it. Files and
// pipes get the bytes unchanged.
func FilterIfTerminal(f *os.File) io.Writer {
	if !IsTerminal(f) {
		return f
	}
	return &terminalFilter{w: f}
}

// terminalFilter applies show.CleanOutput to all that is written.
type terminalFilter struct {
	w io.Writer

	mu      sync.Mutex
	pending string // the end of the last write, if it may be the start of a character or a harmless control
}

// Write implements io.Writer.
func (t *terminalFilter) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	text := t.pending + string(p)
	end := lengthWithoutPartialSequence(text)
	t.pending = text[end:]
	if _, err := io.WriteString(t.w, show.CleanOutput(text[:end], true)); err != nil {
		return 0, err
	}
	return len(p), nil
}

// lengthWithoutPartialSequence returns the length of text without an unfinished character or control at its end.
func lengthWithoutPartialSequence(text string) int {
	for i := max(0, len(text)-utf8.UTFMax+1); i < len(text); i++ {
		if !utf8.FullRuneInString(text[i:]) {
			return i
		}
	}
	return len(text) - len(unfinishedControl.FindString(text[max(0, len(text)-show.MaxColorLength):]))
}

// IsTerminal reports whether f is a terminal.
func IsTerminal(f *os.File) bool { return term.IsTerminal(int(f.Fd())) }

// ShouldPrompt reports whether a person typed the command, and should be asked before something that
// cannot be undone. Scripts get no prompts.
func ShouldPrompt(c *cli.Context) bool {
	return !c.Bool("yes") && IsTerminal(os.Stdin)
}

// Confirm asks the user before something that cannot be undone. It returns an error unless
// the answer is yes or --yes is given.
func Confirm(c *cli.Context, question string) error {
	if c.Bool("yes") {
		return nil
	}
	if !IsTerminal(os.Stdin) {
		return errors.New("cannot ask for confirmation, because standard input is not a terminal: nothing was changed; add --yes to proceed")
	}
	fmt.Fprintf(c.App.ErrWriter, "%s [y/N] ", question)
	var answer string
	if _, err := fmt.Fscanln(os.Stdin, &answer); err == nil && (strings.EqualFold(answer, "y") || strings.EqualFold(answer, "yes")) {
		return nil
	}
	return errors.New("not confirmed: nothing was changed")
}

// PromptWithoutEcho prints a question and reads a line from the terminal without showing it.
func PromptWithoutEcho(c *cli.Context, question string) (string, error) {
	restore, err := tty.DisableEcho(os.Stdin)
	if err != nil {
		return "", err
	}
	defer restore()
	stop := context.AfterFunc(c.Context, func() { // nothing else interrupts the read of a terminal
		restore()
		os.Exit(exit.Report(os.Stderr, context.Cause(c.Context)))
	})
	defer stop()
	fmt.Fprint(c.App.ErrWriter, question)
	defer fmt.Fprintln(c.App.ErrWriter)
	return readLine(os.Stdin)
}

// readLine reads a line byte by byte, so that it does not consume any of the next line.
func readLine(f *os.File) (string, error) {
	var line strings.Builder
	for b := make([]byte, 1); ; line.Write(b) {
		if n, err := f.Read(b); err != nil || n == 0 {
			return "", errors.New("no value was entered: nothing was changed")
		}
		if b[0] == '\n' {
			return line.String(), nil
		}
	}
}
