//go:build linux && !clientonly

package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"strconv"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/dev"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/node"
)

// HowToChooseNode is the advice for a command that has no node to talk to.
const HowToChooseNode = "give --data DIR (or SELFWARE_DATA) for a node on this machine, give --api URL (or SELFWARE_API) for any node, or log in (selfware-node login --help)"

// CanRunNodes is false in a build that is only a client.
const CanRunNodes = true

// Settings is what a data dir says about its node.
type Settings = node.Settings

// LoadSettings reads the settings of the node of a data dir.
func LoadSettings(dir string) (Settings, error) { return node.Load(dir) }

// FindSocket returns the socket through which this user reaches the node of a data dir.
func FindSocket(dir string) (string, error) {
	dir, err := dev.Living(dir)
	if err != nil {
		return "", err
	}
	switch _, err := node.Load(dir); {
	case IsDeniedButHasGroupSocket(dir, err):
		return GroupSocketPath("/", dir), nil
	case err != nil:
		return "", ExplainError(dir, err)
	}
	return node.Socket(dir), nil
}

// ExplainSocketError adds advice to the error of a connection to the node of a data dir.
func ExplainSocketError(dir string, err error) error {
	switch {
	case errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED):
		return ExplainNotRunning(dir, err)
	case IsDeniedButHasGroupSocket(dir, err):
		return explainGroupSocketDenied(GroupSocketPath("/", dir), err)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("not allowed to use %s: become the user that runs the node, or give --api (%w)", node.Socket(dir), err)
	}
	return err
}

// Find returns the data dir for commands that need one.
func Find(c *cli.Context) (string, error) {
	if dir := c.String("data"); dir != "" && c.String("api")+c.String("cluster") == "" {
		return dir, nil
	}
	return FindWithoutFlag(c)
}

// FindWithoutFlag returns the data dir from the environment, or else the default.
func FindWithoutFlag(c *cli.Context) (string, error) {
	if c.String("api") != "" {
		return "", exit.Usagef("cannot use --api here: this command works on a data dir; give --data DIR")
	}
	if flags.ChosenCluster(c) != "" {
		return "", exit.Usagef("cannot use --cluster or SELFWARE_CLUSTER here: this command works on a data dir; give only --data DIR")
	}
	if dir := os.Getenv(flags.EnvData); dir != "" {
		return dir, nil
	}
	_, err := node.Load(Default)
	switch {
	case err == nil:
		return Default, nil
	case errors.Is(err, fs.ErrPermission):
		return "", exit.Usagef("only root may use %s; become root, or give --data DIR", Default)
	}
	return "", exit.Usagef("no data dir: give --data DIR (or SELFWARE_DATA)")
}

// ExplainError adds advice to the error for a directory that is not a data dir.
func ExplainError(dir string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s is not a data dir (%w); %s", dir, err, HowToChooseNode)
	}
	return err
}

// ExplainNotRunning returns an error that says how to bring back the node of a data dir.
func ExplainNotRunning(dir string, err error) error {
	if gone := node.Removed(dir); gone != nil {
		return fmt.Errorf("the node of %s is not running, and cannot rejoin its cluster: %s%s", dir, gone.Why, rejoinAdvice(dir, gone))
	}
	start, _ := StartCommands("/", dir)
	return fmt.Errorf("the node of %s is not running: start it with `%s` (%w)", dir, start, err)
}

// explainGroupSocketDenied adds to a permission error which users may use the group socket.
func explainGroupSocketDenied(socket string, err error) error {
	group := node.SharedGroup
	st, serr := os.Stat(socket)
	if serr != nil {
		return err
	}
	if stat, ok := st.Sys().(*syscall.Stat_t); ok {
		if g, gerr := user.LookupGroupId(strconv.Itoa(int(stat.Gid))); gerr == nil {
			group = g.Name
		}
	}
	if group != node.SharedGroup {
		return fmt.Errorf("not allowed to use %s: only root may use it, because there is no group %s; as root, run `groupadd -r %s` and then reload the node (%w)",
			socket, node.SharedGroup, node.SharedGroup, err)
	}
	return fmt.Errorf("not allowed to use %s: you are not in the group %s; ask root to run `usermod -aG %s %s`, then log in again (%w)", socket, group, group, console.UserName(), err)
}
