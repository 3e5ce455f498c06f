//go:build linux && !clientonly

package cli

import (
	"context"
	"log/slog"
	"os"
	"os/signal"
	"runtime"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/base/journal"
	"github.com/selfware/selfware/internal/network/uplink"
	"github.com/selfware/selfware/internal/process/keeper"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/relay/system"
	"github.com/selfware/selfware/internal/storage/mirror/drbd"
	"github.com/selfware/selfware/internal/storage/store/host"
)

// A keeper forks its children from the main thread, because that thread lives as long as the process.
func init() { runtime.LockOSThread() }

// nodeCommands returns the commands that run a node or work on its data dir.
func nodeCommands(a *app) []*cli.Command {
	return []*cli.Command{
		initCommand(a), joinCommand(a), runNodeCommand(a), agentCommand(a), devCommand(a),
		replayCommand(), recoverCommand(), benchCommand(), benchPartCommand(),
	}
}

// maybeRunHelperProcess does not return if a node has started this process for one of its jobs.
func maybeRunHelperProcess() {
	runner.MaybeExec()
	keeper.MaybeAnswer()
	system.MaybeRelay()
	host.MaybeRunStore()
	uplink.MaybeCleanUp()
	drbd.MaybeRunGuard()
}

// maybeResumeKeeper runs the keeper if an upgrade has executed this binary in place of the previous keeper.
func maybeResumeKeeper(ctx context.Context, sig *signalHandler) (upgraded bool, err error) {
	words, upgraded, err := keeper.Inherited()
	if !upgraded || err != nil {
		return upgraded, err
	}
	sig.enterNodeMode(false)
	return true, runKeeper(ctx, words)
}

// enterNodeMode switches to the rules for a node's processes. Tools such as systemctl kill and pkill
// often signal all of these processes, or signal them several times, so only a second Ctrl-C makes a
// node exit at once. SIGHUP stops a node that has a terminal. Other nodes are services, for which SIGHUP
// means "reload your configuration". SIGPIPE, from a log that nobody reads any more, never stops a node.
//
// The signals are caught rather than ignored, because children would inherit the ignoring.
func (s *signalHandler) enterNodeMode(agent bool) {
	role := roleKeeperAsService
	switch {
	case agent:
		role = roleAgent
	case !s.nohup && keeper.HasTerminal():
		role = roleKeeperAtTerminal
	}
	if s.nohup {
		os.Setenv(nohupKey, "1")
	}
	s.role.Store(role)
	signal.Notify(s.ch, syscall.SIGHUP)
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
}

func logLevelFlag() cli.Flag {
	return &cli.StringFlag{Name: "log-level", Value: "info", Usage: "log `LEVEL`: debug, info, warn or error"}
}

func logFormatFlag() cli.Flag {
	return &cli.StringFlag{
		Name: "log-format", Value: "text", Usage: "log `FORMAT`: text or json", EnvVars: []string{journal.FormatEnv},
		Action: func(_ *cli.Context, format string) error {
			if format != "text" && format != "json" && format != "" {
				return usagef("cannot use %q as --log-format or %s: choose text or json", format, journal.FormatEnv)
			}
			return os.Setenv(journal.FormatEnv, format)
		},
	}
}

// loggerFromFlags returns the logger for a running node, at the level of --log-level.
func loggerFromFlags(c *cli.Context) (*slog.Logger, error) { return newLogger(c.String("log-level")) }
