package cli

import (
	"cmp"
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

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil/textfile"
	"github.com/selfware/selfware/internal/remote/logins"
)

// Variables that the commands read. docs/reference/settings.md has them with these comments.
const (
	envData       = "SELFWARE_DATA"         // data dir of the node to use, if neither --data nor --api is given
	envAPI        = "SELFWARE_API"          // API address of the node to use, if neither --data nor --api is given
	envCluster    = "SELFWARE_CLUSTER"      // name or id of the cluster whose login to use, if none of --cluster, --data and --api is given
	envCredential = "SELFWARE_CREDENTIAL"   // credential from `access add --print`, which is sent to the API given by --api or SELFWARE_API
	envCA         = "SELFWARE_CA"           // file with the CA certificate from `access ca`; if it is set, commands connect to that API over TLS
	envToken      = "SELFWARE_TOKEN"        // join token, if neither --token nor --token-file is given
	envStop       = "SELFWARE_STOP_TIMEOUT" // how long a node may take to stop, if --stop-timeout is not given
	envStable     = "SELFWARE_STABLE_FOR"   // how long all children must stay up before `apply --wait` succeeds, if --stable-for is not given
	envPlain      = "NO_COLOR"              // if it is set, the output has no colors
	// Set this if a service manager restarts the node whenever it exits, as the files in `deploy/` do. A node with an unusable
	// data dir then exits with code 78. After any other failed start, the next start waits until the cause is gone.
	envService = "SELFWARE_SERVICE"
)

const defaultDataDir = "/var/lib/selfware"

// target is the node that a command talks to. Exactly one field is set.
type target struct {
	data, api string
	login     *logins.Login // any node of the cluster where the user has logged in
}

// findTarget chooses the node from the flags, or else from the environment, the default data dir or the
// last login, in that order.
func findTarget(c *cli.Context) (target, error) {
	return resolveTarget(c.String("data"), c.String("api"), c.String("cluster"))
}

// resolveTarget is findTarget for given values of --data, --api and --cluster.
func resolveTarget(dataFlag, apiFlag, cluster string) (target, error) {
	t := target{data: dataFlag, api: apiFlag}
	if t.data != "" && t.api != "" {
		return t, usagef("cannot use --data and --api together: they could name different nodes")
	}
	if t != (target{}) && cluster != "" {
		return t, usagef("cannot use --cluster together with --data or --api: they could name different clusters")
	}
	if t == (target{}) && cluster == "" {
		cluster = os.Getenv(envCluster)
		t = target{data: os.Getenv(envData), api: os.Getenv(envAPI)}
		if t.data != "" && t.api != "" {
			return t, usagef("cannot tell which node is meant: SELFWARE_DATA and SELFWARE_API are both set; give --data or --api")
		}
	}
	switch {
	case t != (target{}) && cluster != "":
		return t, usagef("cannot tell which cluster is meant: SELFWARE_CLUSTER is set, and so is SELFWARE_DATA or SELFWARE_API; give --cluster, --data or --api")
	case t != (target{}):
		return t, nil
	case cluster != "":
		login, err := logins.Load(cluster)
		if errors.Is(err, logins.ErrNotFound) {
			err = usageError{err.Error()}
		}
		return target{login: login}, err
	}
	_, err := loadNodeSettings(defaultDataDir)
	if err == nil || isDeniedButCanUseGroupSocket(defaultDataDir, err) {
		return target{data: defaultDataDir}, nil
	}
	login, loginErr := logins.Load("")
	switch {
	case !errors.Is(loginErr, logins.ErrNotFound):
		return target{login: login}, loginErr
	case isDeniedButHasGroupSocket(defaultDataDir, err):
		return target{data: defaultDataDir}, nil
	case errors.Is(err, fs.ErrPermission):
		return t, usagef("only root may use %s, and its node currently has no socket for other users; become root, or %s", defaultDataDir, howToChooseNode)
	}
	return t, usagef("no node given: %s", howToChooseNode)
}

// clientFromFlags returns a client for the node that the command talks to. With a login, it also announces the cluster
// and finds a node that answers.
func clientFromFlags(c *cli.Context) (*client.Client, error) {
	t, err := findTarget(c)
	if err != nil {
		return nil, err
	}
	cl, err := newClient(t)
	if err != nil {
		return nil, err
	}
	if c.Bool("stale") {
		cl = cl.Stale()
	}
	if t.login == nil {
		return cl, nil
	}
	if mayChangeCluster(c) {
		announceCluster(c, t.login)
	}
	if err := t.login.Connect(c.Context, cl); err != nil {
		cl.Close()
		return nil, explainError(c, err)
	}
	return cl, nil
}

func newClient(t target) (*client.Client, error) {
	cfg, err := clientConfigFor(t)
	if err != nil {
		return nil, err
	}
	cfg.By = currentUserName()
	if t.data != "" {
		if cfg.Socket, err = findLocalSocket(t.data); err != nil {
			return nil, err
		}
	}
	cl, err := client.New(cfg)
	if err != nil {
		return nil, usageError{err.Error()}
	}
	return cl, nil
}

func clientConfigFor(t target) (client.Config, error) {
	if t.login != nil {
		return t.login.Config(), nil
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
	data, readErr := os.ReadFile(file)
	text, err := textfile.Decode(data)
	if err := cmp.Or(readErr, err); err != nil {
		return cfg, fmt.Errorf("cannot use the file in SELFWARE_CA: %w", err)
	}
	cfg.CA = []byte(text)
	return cfg, nil
}

func currentUserName() string {
	if u, err := user.Current(); err == nil && u.Username != "" {
		return u.Username
	}
	return fmt.Sprintf("uid %d", os.Getuid())
}

// explainError adds advice to the error of a request.
func explainError(c *cli.Context, err error) error {
	if err == nil || errors.As(err, new(interruptedError)) {
		return err
	}
	var p *apitype.Problem
	t, _ := findTarget(c)
	switch ended := explainExpiredLogin(t.login, err); {
	case ended != nil:
		return ended
	case errors.As(err, &p):
		return problemToError(p)
	case c.Context.Err() != nil:
		return context.Cause(c.Context)
	case t.login != nil:
		return err // the error already names the addresses
	}
	var dial *net.OpError
	switch {
	case !errors.As(err, &dial):
		return err // not about the connection, but about a file or an answer
	case t.data != "":
		return explainSocketError(t.data, err)
	case errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED):
		return fmt.Errorf("no node answers at %s: is it running, and is that its API address? (%w)", t.api, err)
	}
	return err
}

// problemToError returns an error with all details of a node's refusal.
func problemToError(p *apitype.Problem) error {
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
	if p.Code == apitype.CodeNotFound {
		return notFoundError{errors.New(text)}
	}
	return errors.New(text)
}

// notFoundError says that something which the command line names does not exist.
type notFoundError struct{ error }

// withClient returns an action that connects to the node, calls run, and adds advice to its error.
func withClient(run func(c *cli.Context, cl *client.Client) error) cli.ActionFunc {
	return func(c *cli.Context) error {
		cl, err := clientFromFlags(c)
		if err != nil {
			return err
		}
		defer cl.Close()
		defer explainWaitForLeader(c, cl)()
		return explainError(c, run(c, cl))
	}
}

// withClientPrintingResult is like withClient, for a command that changes something. The action prints
// the cluster's one-sentence answer.
func withClientPrintingResult(run func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error)) cli.ActionFunc {
	return withClient(func(c *cli.Context, cl *client.Client) error {
		done, err := run(c.Context, c, cl)
		if err != nil {
			return err
		}
		fmt.Fprintln(c.App.Writer, done.Message)
		if len(done.Siblings) > 0 {
			fmt.Fprintf(c.App.ErrWriter, "Its siblings were not restarted. A crash would also restart %s; add --group to include them.\n", shortList(done.Siblings))
		}
		return nil
	})
}
