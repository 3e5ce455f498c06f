//go:build linux && !clientonly

package daemon

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/base/journal"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/upgrade"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/process/keeper"
	"github.com/selfware/selfware/internal/process/runner"
)

func stopTimeoutFlag() cli.Flag {
	return &cli.DurationFlag{Name: "stop-timeout", DefaultText: "10s; under systemd the unit's timeout, or as long as the children need",
		Usage: "`DURATION` that the node may take to stop before it is killed; a child whose grace period is too long is killed 2s before this time is up [$SELFWARE_STOP_TIMEOUT]"}
}

// stopTimeout returns how long the node may take to stop, or 0 for the default.
func stopTimeout(c *cli.Context) (time.Duration, error) {
	d, from := c.Duration("stop-timeout"), "--stop-timeout"
	if text := os.Getenv(flags.EnvStop); text != "" && !c.IsSet("stop-timeout") {
		var err error
		if d, err = time.ParseDuration(text); err != nil {
			return 0, exit.Usagef("cannot use %s=%s: write a duration such as 60s", flags.EnvStop, text)
		}
		from = flags.EnvStop
	} else if !c.IsSet("stop-timeout") {
		return 0, nil
	}
	if d <= 0 {
		return 0, exit.Usagef("cannot use %s %v: it must be more than 0", from, d)
	}
	return d, nil
}

// runKeeper runs the keeper of a node, the process that is the parent of its children. The rest of the
// node runs in the agent. args are the data dir, the log level and the stop timeout; an upgrade passes
// them on to the new binary. A node that has been running since version 0.1 has only the first two.
func runKeeper(ctx context.Context, version string, args []string) error {
	if len(args) < 2 {
		return errors.New("cannot continue as keeper: the previous binary passed too few arguments")
	}
	dir, level := args[0], args[1]
	log, err := newLogger(level)
	if err != nil {
		return err
	}
	var stop time.Duration
	if len(args) > 2 {
		if stop, err = time.ParseDuration(args[2]); err != nil {
			return fmt.Errorf("cannot continue as keeper: %w", err)
		}
	}
	code, err := keeper.Run(ctx, keeper.Config{
		Dir: dir, Version: version, Words: args, Agent: []string{os.Args[0], "agent", "--data", dir, "--log-level", level},
		StopTime: node.StopTimeOf(stop), Logger: log.With("part", "keeper"),
		CheckDowngrade: func(binary string, level int) error { return upgrade.CheckDowngrade(ctx, dir, binary, level) },
	})
	switch {
	case err != nil || code == exit.Done:
		return err
	case code == exit.Removed && os.Getpid() == 1:
		<-ctx.Done() // if the container exited, it would be restarted over and over
		return nil
	}
	return exit.Code(code)
}

// runAgent runs all of a node except its keeper, until a signal arrives.
func (l launcher) runAgent(c *cli.Context) error {
	l.signals.EnterNodeMode(true)
	dir, err := datadir.Find(c)
	if err != nil {
		return err
	}
	log, err := loggerFromFlags(c)
	if err != nil {
		return err
	}
	fd, ok := keeper.Connection()
	if !ok {
		return exit.Usagef("only a keeper can start an agent: use `selfware-node run`")
	}
	k, err := runner.Attach(fd)
	if err != nil {
		return err
	}
	var tending sync.WaitGroup
	defer tending.Wait()
	ctx, stop := context.WithCancel(c.Context)
	defer stop()
	tending.Go(func() { freeHeapWhenIdle(ctx) })
	if err := node.CheckTakeover(ctx, dir, k); err != nil {
		k.LastWord(err)
		return err
	}
	n, err := node.Open(dir, node.Config{Logger: log, Version: c.App.Version, Keeper: k, Shared: datadir.GroupSocketPath("/", dir)})
	if err == nil {
		err = n.Run(c.Context)
	}
	if err != nil {
		k.LastWord(err)
	}
	if _, hasOldPeer := errors.AsType[*release.TooOldError](err); hasOldPeer && n != nil {
		stopKeeper(c.Context)
	}
	if gone, ok := errors.AsType[*node.RemovedError](err); ok {
		return exit.AsRemoved(fmt.Errorf("%w%s", err, datadir.RejoinAdviceForAgent(dir, gone)))
	}
	return addRebindAdvice(dir, err)
}

// keeperStopTimeout limits the wait in stopKeeper.
const keeperStopTimeout = 5 * time.Second

// stopKeeper makes the keeper exit with this agent's code, instead of starting another agent. It returns when the keeper has
// passed the signal on, which ends ctx.
func stopKeeper(ctx context.Context) {
	if syscall.Kill(os.Getppid(), syscall.SIGTERM) == nil {
		wait.Sleep(ctx, keeperStopTimeout)
	}
}

// newLogger returns the logger for a running node.
func newLogger(level string) (*slog.Logger, error) {
	var l slog.Level
	if err := l.UnmarshalText([]byte(level)); err != nil {
		return nil, exit.Usagef("cannot use --log-level %s: choose debug, info, warn or error", level)
	}
	h := journal.NewHandler(l)
	if l > slog.LevelDebug { // at debug level, every line is written when it happens
		h = newDedupHandler(h)
	}
	return slog.New(h), nil
}
