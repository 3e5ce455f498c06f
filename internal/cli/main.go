package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"

	"github.com/selfware/selfware/internal/base/journal"
	"github.com/selfware/selfware/internal/cli/progress"
)

// Main runs the command line and returns the exit code. The linker may have set the two arguments.
func Main(linkedVersion, linkedCommit string) int {
	setVersion(linkedVersion, linkedCommit)
	maybeRunHelperProcess()
	return runCommandLine(os.Args)
}

// Exit codes. docs/reference/cli.md has them with these comments.
const (
	exitDone       = 0  // the command succeeded, or a node stopped when it was asked to
	exitFailed     = 1  // the command was refused or failed, or its outcome is unknown; the message on standard error says which
	exitUsage      = 2  // the command line is wrong; nothing was done
	exitRemoved    = 44 // the node was removed from its cluster; restarting it will not help
	exitBadDataDir = 78 // the data dir is missing or unusable, so restarting the node will not help; without SELFWARE_SERVICE the code is 1
)

func runCommandLine(args []string) int {
	sig, ctx := catchSignals(context.Background())
	defer sig.stop()
	upgraded, err := maybeResumeKeeper(ctx, sig)
	if upgraded {
		return reportError(os.Stderr, err)
	}
	app := newApp(sig)
	display := &progress.Display{W: os.Stderr, Terminal: isTerminal(os.Stderr) && os.Getenv("TERM") != "dumb"}
	app.Writer, app.ErrWriter = display.Beside(filterIfTerminal(os.Stdout)), display.Beside(filterIfTerminal(os.Stderr))
	args, err = reorderArgs(app, args)
	if err == nil {
		err = app.RunContext(display.In(ctx), args)
	}
	return reportError(os.Stderr, err)
}

// reportError prints an error and returns the exit code for it.
func reportError(w io.Writer, err error) int {
	if err == nil {
		return exitDone
	}
	var e exitCode
	if errors.As(err, &e) {
		return int(e) // the reason has already been reported
	}
	fmt.Fprint(w, journal.Text(slog.LevelError, errorText(err)))
	var u usageError
	var over removedError
	var unfit badDataDirError
	switch {
	case errors.As(err, &u):
		return exitUsage
	case errors.As(err, &over):
		return exitRemoved
	case errors.As(err, &unfit):
		return exitBadDataDir
	}
	return exitFailed
}

// usageError is a mistake in the command line.
type usageError struct{ text string }

func (e usageError) Error() string { return e.text }

func usagef(format string, args ...any) error { return usageError{fmt.Sprintf(format, args...)} }

// exitCode is an error that sets the program's exit code and prints nothing. The reason has already been
// reported, for example by the agent.
type exitCode int

func (e exitCode) Error() string { return fmt.Sprintf("the node exited with code %d", int(e)) }

// removedError makes a node exit with exitRemoved. The node is no longer in its cluster and must not be
// restarted.
type removedError struct{ error }

func (e removedError) Unwrap() error { return e.error }

// badDataDirError makes a node exit with exitBadDataDir. Its data dir cannot be used, so every start
// would fail.
type badDataDirError struct{ error }

func (e badDataDirError) Unwrap() error { return e.error }
