package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/user"
	"strings"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/dev"
	"github.com/selfware/selfware/node"
)

// Variables that the commands read. docs/reference/settings.md has them with these comments.
const (
	envData       = "SELFWARE_DATA"         // data dir of the node that a command is about, if neither --data nor --api is given
	envAPI        = "SELFWARE_API"          // API of the node that a command is about, if neither --data nor --api is given
	envCredential = "SELFWARE_CREDENTIAL"   // credential of a program, from `access add --print`, for the API that --api or SELFWARE_API names
	envCA         = "SELFWARE_CA"           // file with the output of `access ca`: with it, that API is asked over TLS
	envToken      = "SELFWARE_TOKEN"        // join token, if neither --token nor --token-file is given
	envStop       = "SELFWARE_STOP_TIMEOUT" // how long a node has to stop, if --stop-timeout is not given
	envStable     = "SELFWARE_STABLE_FOR"   // how long nothing may crash for `apply --wait`, if --stable-for is not given
	envPlain      = "NO_COLOR"              // if it is set, the output has no colors
	// Set where a service manager runs the node and starts it again whenever it ends, as with the files in `deploy/`. A node that
	// can never start ends with 78, and after a failed start the next one waits until the obstacle is gone.
	envService = "SELFWARE_SERVICE"
)

const defaultData = "/var/lib/selfware"

const howToPoint = "give --data DIR (or SELFWARE_DATA) with the data dir of a node on this machine, or --api URL (or SELFWARE_API) of any node, or log in (selfware-node login --help)"

// target is the node that a command uses. Exactly one field is set.
type target struct {
	data, api string
	login     *client.Account // any node of the cluster where the user has logged in
}

// findTarget uses the flags, then the environment, then the default data dir, then the last login.
func findTarget(c *cli.Context) (target, error) {
	return pointed(c.String("data"), c.String("api"))
}

func pointed(data, api string) (target, error) {
	t := target{data: data, api: api}
	if t.data != "" && t.api != "" {
		return t, usagef("cannot use --data and --api at once: they may name two nodes")
	}
	if t == (target{}) {
		t = target{data: os.Getenv(envData), api: os.Getenv(envAPI)}
		if t.data != "" && t.api != "" {
			return t, usagef("cannot tell which node is meant: SELFWARE_DATA and SELFWARE_API are both set; give --data or --api")
		}
	}
	if t != (target{}) {
		return t, nil
	}
	_, err := node.Load(defaultData)
	if err == nil || mayShare(defaultData, err) {
		return target{data: defaultData}, nil
	}
	_, account, damaged := lastLogin()
	switch {
	case account != nil || damaged != nil:
		return target{login: account}, damaged
	case isShared(defaultData, err):
		return target{data: defaultData}, nil
	case errors.Is(err, fs.ErrPermission):
		return t, usagef("only root may use %s, and its node has no socket for a group now; become root, or %s", defaultData, howToPoint)
	}
	return t, usagef("no node given: %s", howToPoint)
}

// dataDir returns the data dir for commands that need one.
func dataDir(c *cli.Context) (string, error) {
	if dir := c.String("data"); dir != "" && c.String("api") == "" {
		return dir, nil
	}
	return usualDir(c)
}

// usualDir returns the data dir if no flag names it.
func usualDir(c *cli.Context) (string, error) {
	if c.String("api") != "" {
		return "", usagef("cannot use --api here: this command works on a data dir; give --data DIR")
	}
	if dir := os.Getenv(envData); dir != "" {
		return dir, nil
	}
	_, err := node.Load(defaultData)
	switch {
	case err == nil:
		return defaultData, nil
	case errors.Is(err, fs.ErrPermission):
		return "", usagef("only root may use %s; become root, or give --data DIR", defaultData)
	}
	return "", usagef("no data dir: give --data DIR (or SELFWARE_DATA)")
}

// connect returns a client for the node that the command uses.
func connect(c *cli.Context) (*client.Client, error) {
	t, err := findTarget(c)
	if err != nil {
		return nil, err
	}
	cl, err := clientOf(t)
	if err == nil && c.Bool("stale") {
		cl = cl.Stale()
	}
	return cl, err
}

func clientOf(t target) (*client.Client, error) {
	cfg, err := configOf(t)
	if err != nil {
		return nil, err
	}
	cfg.By = whoAmI()
	if t.data != "" {
		dir, err := dev.Living(t.data)
		if err != nil {
			return nil, err
		}
		cfg.Socket = node.Socket(dir)
		if _, err := node.Load(dir); isShared(dir, err) {
			cfg.Socket = sharedSocket("/", dir)
		} else if err != nil {
			return nil, explainDir(dir, err)
		}
	}
	cl, err := client.New(cfg)
	if err != nil {
		return nil, usageError{err.Error()}
	}
	return cl, nil
}

func configOf(t target) (client.Config, error) {
	if t.login != nil {
		cfg := t.login.Config()
		cfg.NewCA = func(ca []byte) {
			renewed := *t.login
			renewed.CA = string(ca)
			_ = saveLogin(renewed) // or the next command does it
		}
		return cfg, nil
	}
	cfg := client.Config{API: t.api}
	if t.api == "" {
		return cfg, nil
	}
	cfg.Credential = os.Getenv(envCredential)
	file := os.Getenv(envCA)
	if file == "" {
		return cfg, nil
	}
	var err error
	if cfg.CA, err = os.ReadFile(file); err != nil {
		return cfg, fmt.Errorf("cannot use the file in SELFWARE_CA: %w", err)
	}
	return cfg, nil
}

// explainDir adds advice to the error for a dir that is not a data dir.
func explainDir(dir string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s is not a data dir (%w); %s", dir, err, howToPoint)
	}
	return err
}

func whoAmI() string {
	if u, err := user.Current(); err == nil && u.Username != "" {
		return u.Username
	}
	return fmt.Sprintf("uid %d", os.Getuid())
}

// explain adds advice to an error.
func explain(c *cli.Context, err error) error {
	if err == nil || errors.As(err, new(interrupted)) {
		return err
	}
	var p *api.Problem
	t, _ := findTarget(c)
	switch ended := loginEnded(t.login, err); {
	case ended != nil:
		return ended
	case errors.As(err, &p):
		return problem(p)
	case c.Context.Err() != nil:
		return context.Cause(c.Context)
	case t.login != nil:
		return err // it names the addresses
	}
	var dial *net.OpError
	switch {
	case !errors.As(err, &dial):
		return err // not about the connection, but about a file or an answer
	case errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED):
		if t.data != "" {
			return notRunning(t.data, err)
		}
		return fmt.Errorf("no node answers at %s: is it running, and is that its API address? (%w)", t.api, err)
	case errors.Is(err, fs.ErrPermission) && isShared(t.data, err):
		return notInGroup(sharedSocket("/", t.data), err)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("not allowed to use %s: become the user that runs the node, or give --api (%w)", node.Socket(t.data), err)
	}
	return err
}

// notRunning says how to bring back the node of a data dir.
func notRunning(dir string, err error) error {
	if gone := node.Removed(dir); gone != nil {
		return fmt.Errorf("the node of %s is not running, and would not be let in again: %s%s", dir, gone.Why, comeBack(dir, gone))
	}
	start, _ := service("/", dir)
	return fmt.Errorf("the node of %s is not running: start it with `%s` (%w)", dir, start, err)
}

// problem returns the whole answer of a node that refused a request.
func problem(p *api.Problem) error {
	text := p.Detail
	for _, m := range p.Errors {
		if strings.Contains(text, m.Message) {
			continue
		}
		text += "\n"
		if m.Line > 0 {
			text += fmt.Sprintf("%d:%d: ", m.Line, m.Column)
		}
		text += m.Message
		if m.Hint != "" {
			text += "; " + m.Hint
		}
	}
	return errors.New(text)
}

// speak runs a command that needs a node.
func speak(run func(c *cli.Context, cl *client.Client) error) cli.ActionFunc {
	return func(c *cli.Context) error {
		cl, err := connect(c)
		if err != nil {
			return err
		}
		defer cl.Close()
		return explain(c, run(c, cl))
	}
}

// write runs a command that prints one sentence.
func write(run func(ctx context.Context, c *cli.Context, cl *client.Client) (api.Done, error)) cli.ActionFunc {
	return speak(func(c *cli.Context, cl *client.Client) error {
		done, err := run(c.Context, c, cl)
		if err != nil {
			return err
		}
		fmt.Fprintln(c.App.Writer, done.Message)
		if len(done.Siblings) > 0 {
			fmt.Fprintf(c.App.ErrWriter, "without its siblings: a crash would also restart %s; --group does\n", brief(done.Siblings))
		}
		return nil
	})
}
