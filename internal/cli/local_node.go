//go:build linux && !clientonly

package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"strconv"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/dev"
	"github.com/selfware/selfware/internal/storage/store/host"
	"github.com/selfware/selfware/node"
)

// defaultGossipPort is the default of the flags --port.
const defaultGossipPort = node.GossipPort

const howToChooseNode = "give --data DIR (or SELFWARE_DATA) for a node on this machine, give --api URL (or SELFWARE_API) for any node, or log in (selfware-node login --help)"

// canRunNodes is false in a build that is only a client.
const canRunNodes = true

// nodeSettings is what a data dir says about its node.
type nodeSettings = node.Settings

func loadNodeSettings(dir string) (nodeSettings, error) { return node.Load(dir) }

// findLocalSocket returns the socket through which this user reaches the node of a data dir.
func findLocalSocket(dir string) (string, error) {
	dir, err := dev.Living(dir)
	if err != nil {
		return "", err
	}
	switch _, err := node.Load(dir); {
	case isDeniedButHasGroupSocket(dir, err):
		return groupSocketPath("/", dir), nil
	case err != nil:
		return "", explainDataDirError(dir, err)
	}
	return node.Socket(dir), nil
}

// explainSocketError adds advice to the error of a connection to the node of a data dir.
func explainSocketError(dir string, err error) error {
	switch {
	case errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED):
		return explainNotRunning(dir, err)
	case isDeniedButHasGroupSocket(dir, err):
		return explainGroupSocketDenied(groupSocketPath("/", dir), err)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("not allowed to use %s: become the user that runs the node, or give --api (%w)", node.Socket(dir), err)
	}
	return err
}

// dataDir returns the data dir for commands that need one.
func dataDir(c *cli.Context) (string, error) {
	if dir := c.String("data"); dir != "" && c.String("api")+c.String("cluster") == "" {
		return dir, nil
	}
	return dataDirWithoutFlag(c)
}

// dataDirWithoutFlag returns the data dir from the environment, or else the default.
func dataDirWithoutFlag(c *cli.Context) (string, error) {
	if c.String("api") != "" {
		return "", usagef("cannot use --api here: this command works on a data dir; give --data DIR")
	}
	if chosenCluster(c) != "" {
		return "", usagef("cannot use --cluster or SELFWARE_CLUSTER here: this command works on a data dir; give only --data DIR")
	}
	if dir := os.Getenv(envData); dir != "" {
		return dir, nil
	}
	_, err := node.Load(defaultDataDir)
	switch {
	case err == nil:
		return defaultDataDir, nil
	case errors.Is(err, fs.ErrPermission):
		return "", usagef("only root may use %s; become root, or give --data DIR", defaultDataDir)
	}
	return "", usagef("no data dir: give --data DIR (or SELFWARE_DATA)")
}

// explainDataDirError adds advice to the error for a directory that is not a data dir.
func explainDataDirError(dir string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s is not a data dir (%w); %s", dir, err, howToChooseNode)
	}
	return err
}

// explainNotRunning returns an error that says how to bring back the node of a data dir.
func explainNotRunning(dir string, err error) error {
	if gone := node.Removed(dir); gone != nil {
		return fmt.Errorf("the node of %s is not running, and cannot rejoin its cluster: %s%s", dir, gone.Why, rejoinAdvice(dir, gone))
	}
	start, _ := nodeStartCommands("/", dir)
	return fmt.Errorf("the node of %s is not running: start it with `%s` (%w)", dir, start, err)
}

func printJoinToken(c *cli.Context) error {
	dir, err := dataDir(c)
	if err != nil {
		return err
	}
	s, err := node.Load(dir)
	switch {
	case err != nil:
		return explainDataDirError(dir, err)
	case s.Worker():
		return fmt.Errorf("%s is a worker node, and has no token: run this command on a full node", s.Name)
	case c.Bool("rotate"):
		if err := withClient(func(c *cli.Context, cl *client.Client) error { _, err := cl.Rotate(c.Context); return err })(c); err != nil {
			return err
		}
	}
	token, err := node.Token(dir)
	if err != nil {
		return err
	}
	return printToken(c, token)
}

func allowNewStore(c *cli.Context) error {
	dir, err := dataDir(c)
	if err != nil {
		return err
	}
	settings, err := node.Load(dir)
	if err != nil {
		return err
	}
	store := host.Dir(dir, settings.Store)
	if err := host.AllowNewStore(dir, store); err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "The node will create an empty store in %s as soon as it needs one.\n", store)
	return nil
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
	return fmt.Errorf("not allowed to use %s: you are not in the group %s; ask root to run `usermod -aG %s %s`, then log in again (%w)", socket, group, group, currentUserName(), err)
}
