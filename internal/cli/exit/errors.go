package exit

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"

	"github.com/selfware/selfware/internal/base/journal"
	"github.com/selfware/selfware/internal/cli/show"
)

// Report prints an error and returns the exit code for it.
func Report(w io.Writer, err error) int {
	if err == nil {
		return Done
	}
	if e, ok := errors.AsType[Code](err); ok {
		return int(e) // the reason has already been reported
	}
	fmt.Fprint(w, journal.Text(slog.LevelError, ErrorText(err)))
	var u UsageError
	var over removedError
	var unfit badDataDirError
	switch {
	case errors.As(err, &u):
		return Usage
	case errors.As(err, &over):
		return Removed
	case errors.As(err, &unfit):
		return BadDataDir
	}
	return Failed
}

// UsageError is a mistake in the command line.
type UsageError struct{ text string }

func (e UsageError) Error() string { return e.text }

// Usagef returns a UsageError with a formatted message.
func Usagef(format string, args ...any) error { return UsageError{fmt.Sprintf(format, args...)} }

// Code is an error that sets the program's exit code and prints nothing. The reason has already been
// reported, for example by the agent.
type Code int

func (e Code) Error() string { return fmt.Sprintf("the node exited with code %d", int(e)) }

// AsRemoved returns an error that makes a node exit with the code Removed. The node is no longer in its cluster and must
// not be restarted.
func AsRemoved(err error) error { return removedError{err} }

type removedError struct{ error }

func (e removedError) Unwrap() error { return e.error }

// AsBadDataDir returns an error that makes a node exit with the code BadDataDir. Its data dir cannot be used, so every
// start would fail.
func AsBadDataDir(err error) error { return badDataDirError{err} }

type badDataDirError struct{ error }

func (e badDataDirError) Unwrap() error { return e.error }

// ErrorText returns the message of err for stderr. Later lines are indented, and control characters
// other than tabs are shown as codes, since a message can quote what others have written.
func ErrorText(err error) string {
	lines := strings.Split(strings.TrimSpace(err.Error()), "\n")
	for i, line := range lines {
		cells := strings.Split(line, "\t")
		for j, cell := range cells {
			cells[j] = show.Clean(cell)
		}
		lines[i] = strings.Join(cells, "\t")
	}
	return "selfware-node: " + strings.Join(lines, "\n  ") + "\n"
}
