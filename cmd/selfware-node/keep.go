package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/journal"
	"github.com/selfware/selfware/keeper"
	"github.com/selfware/selfware/node"
	"github.com/selfware/selfware/runner"
)

// exitCode is the exit code of a node whose agent has already reported the reason.
type exitCode int

func (e exitCode) Error() string { return fmt.Sprintf("the node has ended with code %d", int(e)) }

func stopTimeoutFlag() cli.Flag {
	return &cli.DurationFlag{Name: "stop-timeout", DefaultText: "10s; with systemd that of the unit, or as long as children need",
		Usage: "`DURATION` that the node has to stop before it is killed; its children get their grace, but 2s less than this at most [$SELFWARE_STOP_TIMEOUT]"}
}

// stopTimeout returns how long the node has to stop; 0 = as ever.
func stopTimeout(c *cli.Context) (time.Duration, error) {
	d, from := c.Duration("stop-timeout"), "--stop-timeout"
	if text := os.Getenv(envStop); text != "" && !c.IsSet("stop-timeout") {
		var err error
		if d, err = time.ParseDuration(text); err != nil {
			return 0, usagef("cannot use %s=%s: write a duration such as 60s", envStop, text)
		}
		from = envStop
	} else if !c.IsSet("stop-timeout") {
		return 0, nil
	}
	if d <= 0 {
		return 0, usagef("cannot use %s %v: more than 0", from, d)
	}
	return d, nil
}

// keep runs the keeper of a node, the process that holds its children; everything else of the
// node is its agent. words are the data dir, the log level and the stop timeout, which the new
// binary of an upgrade must also know. A keeper of 042555e passes on the first two.
func keep(ctx context.Context, words []string) error {
	if len(words) < 2 {
		return errors.New("cannot continue as keeper: the previous binary did not pass on enough")
	}
	dir, level := words[0], words[1]
	log, err := loggerOf(level)
	if err != nil {
		return err
	}
	var stop time.Duration
	if len(words) > 2 {
		if stop, err = time.ParseDuration(words[2]); err != nil {
			return fmt.Errorf("cannot continue as keeper: %w", err)
		}
	}
	code, err := keeper.Run(ctx, keeper.Config{
		Dir: dir, Version: version, Words: words, Agent: []string{os.Args[0], "agent", "--data", dir, "--log-level", level},
		StopTime: node.StopTimeOf(stop), Logger: log.With("part", "keeper"),
	})
	switch {
	case err != nil || code == exitDone:
		return err
	case code == exitOver && os.Getpid() == 1:
		<-ctx.Done() // a container that ended would be started again and again
		return nil
	}
	return exitCode(code)
}

func (a *app) agentCommand() *cli.Command {
	return &cli.Command{
		Name: "agent", Usage: "be the agent of a node, whose keeper starts it", Hidden: true,
		Flags: []cli.Flag{logLevelFlag()}, Action: a.runAgent,
	}
}

// runAgent runs everything of a node except its keeper, until a signal.
func (a *app) runAgent(c *cli.Context) error {
	a.sig.serve(true)
	dir, err := dataDir(c)
	if err != nil {
		return err
	}
	log, err := logger(c)
	if err != nil {
		return err
	}
	fd, ok := keeper.Connection()
	if !ok {
		return usagef("only a keeper can start an agent: use `selfware-node run`")
	}
	k, err := runner.Attach(fd)
	if err != nil {
		return err
	}
	var tending sync.WaitGroup
	defer tending.Wait()
	ctx, stop := context.WithCancel(c.Context)
	defer stop()
	tending.Go(func() { tendMemory(ctx) })
	n, err := node.Open(dir, node.Config{Logger: log, Version: version, Keeper: k, Shared: sharedSocket("/", dir)})
	if err == nil {
		err = n.Run(c.Context)
	}
	if err != nil {
		k.LastWord(err)
	}
	var gone *node.RemovedError
	if errors.As(err, &gone) {
		return overError{fmt.Errorf("%w%s", err, comeBackAsAgent(dir, gone))}
	}
	return withAddress(dir, err)
}

// loggerOf returns the log of a running node.
func loggerOf(level string) (*slog.Logger, error) {
	var l slog.Level
	if err := l.UnmarshalText([]byte(level)); err != nil {
		return nil, usagef("cannot use --log-level %s: debug, info, warn or error", level)
	}
	h := journal.NewHandler(l)
	if l > slog.LevelDebug { // else somebody wants to see each line at its time
		h = countRepeats(h)
	}
	return slog.New(h), nil
}
