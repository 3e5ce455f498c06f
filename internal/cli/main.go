package cli

import (
	"context"
	"os"

	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/daemon"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/signals"
)

// Main runs the command line and returns the exit code. The linker may have set the two arguments.
func Main(linkedVersion, linkedCommit string) int {
	daemon.MaybeRunHelperProcess()
	return runCommandLine(os.Args, findVersion(linkedVersion, linkedCommit))
}

func runCommandLine(args []string, version string) int {
	sig, ctx := signals.Catch(context.Background())
	defer sig.Stop()
	upgraded, err := daemon.MaybeResumeKeeper(ctx, sig, version)
	if upgraded {
		return exit.Report(os.Stderr, err)
	}
	root := newRoot(sig)
	line, err := parseCommandLine(root, args)
	if err != nil {
		return exit.Report(os.Stderr, err)
	}
	app := newApp(root, line, version)
	display := &progress.Display{W: os.Stderr, Terminal: console.IsTerminal(os.Stderr) && os.Getenv("TERM") != "dumb"}
	app.Writer, app.ErrWriter = display.Beside(console.FilterIfTerminal(os.Stdout)), display.Beside(console.FilterIfTerminal(os.Stderr))
	return exit.Report(os.Stderr, app.RunContext(display.In(ctx), line.args))
}
