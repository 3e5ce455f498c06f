package control

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"
	"unicode/utf8"

	"github.com/urfave/cli/v2"
	"golang.org/x/term"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/remote/execclient"
	"github.com/selfware/selfware/internal/wire/execstream"
)

const (
	// execSignalGrace is how long a command may take to exit after a signal was passed on to it.
	execSignalGrace = 5 * time.Second
	// signalExitBase is added to the number of a signal to give an exit code, as in a shell.
	signalExitBase = 128
)

// ExecCommand returns the command exec.
func ExecCommand(sig *signals.Handler) *command.Command {
	return &command.Command{
		Name: "exec", Usage: "run a command with the user, folder and variables of a child, on its node", ArgsUsage: "PATH -- COMMAND...",
		Group: command.ConnectToPrograms,
		Description: "   PATH is a running child, unless you add --new. If it has several instances, one that is ready is chosen.\n" +
			"   The command gets a terminal if standard input and output are terminals. It is killed, with everything\n" +
			"   that it has started, when the connection ends or the child exits. The exit code is that of the command.\n" +
			"   This needs the role admin, and is recorded as an event, without the command's arguments.",
		Examples: []command.Example{
			{Args: "exec shop/web -- sh", Purpose: "Open a shell with the user, folder and variables of shop/web"},
			{Args: "exec shop/db -- pg_dump shop > shop.sql", Purpose: "Run a command on the node of shop/db, and save its output here"},
		},
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "user", Aliases: []string{"u"}, Usage: "run the command as this `USER` or USER:GROUP (default: the child's user)"},
			&cli.BoolFlag{Name: "new", Usage: "run it in a new container with the child's image, variables and volumes, but without its entry point", DisableDefaultText: true},
			&cli.BoolFlag{Name: "tty", Aliases: []string{"t"}, Usage: "always give the command a terminal", DisableDefaultText: true},
			&cli.BoolFlag{Name: "no-tty", Aliases: []string{"T"}, Usage: "never give the command a terminal", DisableDefaultText: true},
		},
		Action: func(c *cli.Context) error { return execInChild(c, sig) },
	}
}

func execInChild(c *cli.Context, sig *signals.Handler) error {
	request := apitype.Exec{Path: strings.TrimSuffix(c.Args().First(), "/"), Command: c.Args().Tail(), User: c.String("user"), NewContainer: c.Bool("new")}
	switch {
	case c.Bool("tty") && c.Bool("no-tty"):
		return exit.Usagef("cannot use --tty and --no-tty at once")
	case !utf8.ValidString(strings.Join(request.Command, " ")):
		return exit.Usagef("the command is not valid UTF-8; pass binary data on standard input instead")
	case c.Bool("tty"), !c.Bool("no-tty") && console.IsTerminal(os.Stdin) && console.IsTerminal(os.Stdout):
		request.Terminal = &apitype.ExecTerminal{Type: os.Getenv("TERM")}
		request.Terminal.Columns, request.Terminal.Rows = localTerminalSize()
	}
	cl, err := connect.ClientFromFlags(c)
	if err != nil {
		return err
	}
	defer cl.Close()
	stopExplaining := connect.ExplainWaitForLeader(c, cl)
	target, conn, err := execclient.Start(c.Context, cl, request)
	stopExplaining()
	if target.Path != "" && target.Path != request.Path {
		fmt.Fprintln(c.App.ErrWriter, describeChosenInstance(target))
	}
	if err != nil {
		return childpath.ExplainWithFullPath(c, cl, request.Path, err) // not for later errors: it would replace the exit code after a signal
	}
	defer conn.Close()
	sig.ClaimSecondSignal() // exiting at once would leave the terminal in raw mode
	ended, err := attachToCommand(c, execstream.NewClient(conn), request.Terminal != nil)
	return execResult(c, target, ended, err)
}

func describeChosenInstance(target apitype.ExecTarget) string {
	if target.Epoch == 0 {
		return fmt.Sprintf("Using a new container of %s.", target.Path)
	}
	if !target.Ready {
		return fmt.Sprintf("Using %s on %s. No instance is ready.", target.Path, target.Node)
	}
	return fmt.Sprintf("Using %s on %s.", target.Path, target.Node)
}

// execResult turns the results of attachToCommand into the result of exec.
func execResult(c *cli.Context, target apitype.ExecTarget, ended execstream.Exit, err error) error {
	switch {
	case errors.Is(err, syscall.EPIPE):
		return exit.Code(signalExitBase + int(syscall.SIGPIPE))
	case errors.Is(err, execstream.ErrDisconnected):
		return execclient.ExplainDisconnect(target)
	case err != nil:
		return err
	case ended.Reason != "":
		fmt.Fprint(c.App.ErrWriter, exit.ErrorText(errors.New("the command was killed: "+ended.Reason)))
	}
	if ended.Code == 0 {
		return nil
	}
	return exit.Code(ended.Code)
}

// localTerminalSize returns the size of this process's terminal, or the usual size if it has none.
func localTerminalSize() (columns, rows uint16) {
	for _, f := range []*os.File{os.Stdout, os.Stdin} {
		if width, height, err := term.GetSize(int(f.Fd())); err == nil && width > 0 && height > 0 {
			return uint16(width), uint16(height)
		}
	}
	return 80, 24
}

// attachToCommand connects the input, output and signals of this process to a command, until the command has ended.
// It restores the local terminal before it returns.
func attachToCommand(c *cli.Context, command *execstream.Client, hasTerminal bool) (execstream.Exit, error) {
	stops, resizes := make(chan os.Signal, 2), make(chan os.Signal, 1)
	defer signal.Stop(stops)
	defer signal.Stop(resizes)
	signal.Notify(stops, syscall.SIGINT, syscall.SIGTERM, syscall.SIGQUIT)
	if !signal.Ignored(syscall.SIGHUP) { // as under nohup
		signal.Notify(stops, syscall.SIGHUP)
	}
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // a write then fails with EPIPE, instead of killing this process
	if c.Context.Err() != nil {
		return execstream.Exit{}, context.Cause(c.Context)
	}
	stdout := c.App.Writer
	if hasTerminal {
		stdout = os.Stdout // the command may control the screen
		signal.Notify(resizes, syscall.SIGWINCH)
		command.Resize(localTerminalSize()) // the size may have changed since the request
	}
	restoreTerminal := func() {}
	if hasTerminal && console.IsTerminal(os.Stdin) {
		saved, err := term.MakeRaw(syscall.Stdin)
		if err != nil {
			return execstream.Exit{}, fmt.Errorf("cannot set up the terminal: %w; use --no-tty", err)
		}
		restoreTerminal = func() { _ = term.Restore(syscall.Stdin, saved) } // it fails if the terminal is gone
	}
	defer restoreTerminal()

	var signals, input sync.WaitGroup
	defer signals.Wait()
	attached, detach := context.WithCancel(context.Background())
	defer detach()
	signals.Go(func() { passOnStopSignal(attached, command, stops, restoreTerminal) })
	defer input.Wait()
	running, stopInput := context.WithCancel(attached)
	defer stopInput()
	execstream.GrowInputPipe(os.Stdin)
	input.Go(func() { command.SendInput(running, console.CancelableStdin{Context: running}) })
	input.Go(func() { sendResizes(running, command, resizes) })
	return command.Wait(stdout, c.App.ErrWriter)
}

// passOnStopSignal sends the first signal in stops to the command. Unless ctx ends within execSignalGrace and before a
// second signal, it then exits this process, because nothing else interrupts a write to a full pipe. That closes
// the connection, and so kills the command.
func passOnStopSignal(ctx context.Context, command *execstream.Client, stops <-chan os.Signal, restoreTerminal func()) {
	var first syscall.Signal
	select {
	case sig := <-stops:
		first = sig.(syscall.Signal)
	case <-ctx.Done():
		return
	}
	var sending sync.WaitGroup
	defer sending.Wait()
	sending.Go(func() { command.Signal(first) }) // the network may hang
	select {
	case <-ctx.Done():
		return
	case <-stops:
	case <-time.After(execSignalGrace):
	}
	restoreTerminal()
	os.Exit(signalExitBase + int(first))
}

// sendResizes passes each new size of the local terminal on to the command, until ctx ends.
func sendResizes(ctx context.Context, command *execstream.Client, resizes <-chan os.Signal) {
	for {
		select {
		case <-resizes:
			command.Resize(localTerminalSize())
		case <-ctx.Done():
			return
		}
	}
}
