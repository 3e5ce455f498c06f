//go:build linux && !clientonly

package daemon

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/process/keeper"
)

const (
	// autoRestartWindow is how soon a service manager restarts a node that has exited. A later start was
	// requested by somebody else.
	autoRestartWindow = 15 * time.Second
	// maxStartDelay is the longest delay between two starts that fail for an unknown reason.
	maxStartDelay = time.Minute
)

// RunCommand returns the command run.
func RunCommand(sig *signals.Handler) *command.Command {
	l := launcher{signals: sig}
	return &command.Command{
		Name: "run", Usage: "run a node that init or join has prepared",
		Group:    command.SetUpNodes,
		ArgsHint: "This command runs a node. To run your own program, describe it in a tree file and run `selfware-node apply FILE`.",
		Examples: []command.Example{{Args: "run --data /var/lib/selfware", Purpose: "Run a node that init or join has prepared"}},
		Flags:    []cli.Flag{logLevelFlag(), logFormatFlag(), stopTimeoutFlag(), apiNameFlag(), orInitFlag()},
		Before:   saveAPINames,
		Action:   l.runNode,
	}
}

// InternalCommands returns the hidden commands that only a node runs.
func InternalCommands(sig *signals.Handler) []*command.Command {
	l := launcher{signals: sig}
	return []*command.Command{{
		Name: "agent", Usage: "run the agent of a node; only the node's keeper uses this command", Hidden: true,
		Flags: []cli.Flag{logLevelFlag()}, Action: l.runAgent,
	}}
}

func orInitFlag() cli.Flag {
	return &cli.BoolFlag{Name: "or-init", DisableDefaultText: true,
		Usage: "if the data dir has no node, create a new cluster that listens on all addresses; the container image uses this"}
}

// runNode is the action of the run command.
func (l launcher) runNode(c *cli.Context) error {
	if dir, err := datadir.Find(c); err == nil && c.Bool("or-init") && !datadir.Exists(dir) {
		s, err := node.Init(dir, node.Options{Bind: "0.0.0.0"})
		if err != nil {
			return err
		}
		fmt.Fprintf(c.App.Writer, "%s had no node, so the new cluster %s was created. Its first node is %s.\n", dir, s.ClusterID, s.Name)
	}
	return l.runInForeground(c)
}

// runInForeground runs a node until a signal arrives. This process becomes the node's keeper.
func (l launcher) runInForeground(c *cli.Context) error {
	dir, err := datadir.Find(c)
	if err != nil {
		return err
	}
	if _, err := loggerFromFlags(c); err != nil {
		return err
	}
	stop, err := stopTimeout(c)
	if err != nil {
		return err
	}
	managed := os.Getenv(flags.EnvService) != ""
	os.Unsetenv(flags.EnvService) // children must not inherit it
	_, err = node.Load(dir)
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w; prepare it with `selfware-node init` or `selfware-node join ADDR`", err)
	} else if !managed {
		err = nil // the agent will report the error
	}
	if err != nil && managed {
		keeper.ShowStatus(err.Error())
		return exit.AsBadDataDir(err)
	}
	if err != nil {
		return err
	}
	l.signals.EnterNodeMode(false)
	words := []string{dir, c.String("log-level"), stop.String()}
	if managed {
		return runKeeperAsService(c.Context, c.App.Version, words)
	}
	return runKeeper(c.Context, c.App.Version, words)
}

// runKeeperAsService runs the keeper for a service manager that restarts the node whenever it exits. A
// failed start exits at once, so that whoever requested the start sees the error. The next start waits
// until the cause is gone, which keeps the log from filling up.
func runKeeperAsService(ctx context.Context, version string, args []string) error {
	t := loadStartFailures(args[0])
	if t.failed > 0 && !t.waitUntilStartable(ctx) {
		return nil
	}
	err := runKeeper(ctx, version, args)
	code := exit.Code(0)
	switch gone := node.Removed(t.dir); {
	case err == nil || ctx.Err() != nil:
	case errors.As(err, &code) && code == exit.Removed && gone != nil:
		keeper.ShowStatus(gone.Error() + "; the log says how to join again")
	default:
		t.recordFailure(ctx)
	}
	return err
}

// startFailures counts the consecutive failed starts of a node. The count is stored in a file.
type startFailures struct {
	dir, file string
	failed    int
}

func loadStartFailures(dir string) startFailures {
	t := startFailures{dir: dir, file: filepath.Join(dir, "run", "failed-starts")}
	last, err := os.Stat(t.file)
	if err != nil || time.Since(last.ModTime()).Abs() > autoRestartWindow {
		return t
	}
	text, _ := os.ReadFile(t.file)
	t.failed, _ = strconv.Atoi(strings.TrimSpace(string(text)))
	os.Remove(t.file) // so that a manual start during this wait fails at once again, with its error
	return t
}

func (t startFailures) recordFailure(ctx context.Context) {
	if err := os.WriteFile(t.file, []byte(strconv.Itoa(t.failed+1)+"\n"), 0o600); err != nil {
		wait.Sleep(ctx, autoRestartWindow) // the next start will not see the failure, so wait here
	}
}

// waitUntilStartable returns true when the node can be started again, or false when ctx ends.
func (t startFailures) waitUntilStartable(ctx context.Context) bool {
	due := time.Now().Add(min(time.Second<<min(t.failed-1, 10), maxStartDelay))
	for said := ""; ; {
		why := node.Obstacle(t.dir)
		if why == nil && !time.Now().Before(due) {
			keeper.ShowStatus("")
			return true
		}
		text := fmt.Sprintf("the last start failed; trying again at %s", due.Format(time.TimeOnly))
		if why != nil {
			text = fmt.Sprintf("waiting: %v", addRebindAdvice(t.dir, why))
		}
		if text != said {
			fmt.Fprintf(os.Stderr, "selfware-node: %s\n", strings.ReplaceAll(text, "\n", "\n  "))
			first, commands, _ := strings.Cut(text, "\n")
			keeper.ShowStatus(first + " " + strings.ReplaceAll(commands, "\n", " && "))
			said = text
		}
		if !wait.Sleep(ctx, time.Second) {
			return false
		}
	}
}

// addRebindAdvice adds the commands to fix a start that failed because this machine does not have the
// node's address. Other errors are returned unchanged.
func addRebindAdvice(dir string, err error) error {
	if errors.Is(err, syscall.EADDRNOTAVAIL) {
		return fmt.Errorf("%w%s", err, rebindAdvice(dir))
	}
	return err
}

// rebindAdvice returns the commands that fix a node whose address this machine does not have. The text
// is appended to the error that asks for another --bind.
func rebindAdvice(dir string) string {
	s, err := node.Load(dir)
	if err != nil {
		return ""
	}
	ip := "ITS-ADDRESS"
	if own, _ := node.OwnAddresses(); len(own) > 0 {
		ip = own[0].String()
	}
	again := "init"
	if !s.Bootstrap && len(s.Seeds) > 0 {
		host, port, _ := net.SplitHostPort(s.Seeds[0])
		gossip, _ := strconv.Atoi(port)
		again = "join " + net.JoinHostPort(host, strconv.Itoa(gossip+1))
	}
	start, _ := datadir.StartCommands("/", dir)
	return fmt.Sprintf(":\n  selfware-node %s --data %s --no-run --bind %s\n  %s", again, cmdline.Quote(dir), ip, start)
}
