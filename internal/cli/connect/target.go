package connect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil/textfile"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/remote/logins"
)

// Target is the node that a command talks to. Exactly one field is set.
type Target struct {
	Data, API string
	Login     *logins.Login // any node of the cluster where the user has logged in
}

// FindTarget chooses the node from the flags, or else from the environment, the default data dir or the
// last login, in that order.
func FindTarget(c *cli.Context) (Target, error) {
	return ResolveTarget(c.String("data"), c.String("api"), c.String("cluster"))
}

// ResolveTarget is FindTarget for given values of --data, --api and --cluster.
func ResolveTarget(dataFlag, apiFlag, cluster string) (Target, error) {
	t := Target{Data: dataFlag, API: apiFlag}
	if t.Data != "" && t.API != "" {
		return t, exit.Usagef("cannot use --data and --api together: they could name different nodes")
	}
	if t != (Target{}) && cluster != "" {
		return t, exit.Usagef("cannot use --cluster together with --data or --api: they could name different clusters")
	}
	if t == (Target{}) && cluster == "" {
		cluster = os.Getenv(flags.EnvCluster)
		t = Target{Data: os.Getenv(flags.EnvData), API: os.Getenv(flags.EnvAPI)}
		if t.Data != "" && t.API != "" {
			return t, exit.Usagef("cannot tell which node is meant: SELFWARE_DATA and SELFWARE_API are both set; give --data or --api")
		}
	}
	switch {
	case t != (Target{}) && cluster != "":
		return t, exit.Usagef("cannot tell which cluster is meant: SELFWARE_CLUSTER is set, and so is SELFWARE_DATA or SELFWARE_API; give --cluster, --data or --api")
	case t != (Target{}):
		return t, nil
	case cluster != "":
		login, err := logins.Load(cluster)
		if errors.Is(err, logins.ErrNotFound) {
			err = exit.Usagef("%v", err)
		}
		return Target{Login: login}, err
	}
	_, err := datadir.LoadSettings(datadir.Default)
	if err == nil || datadir.IsDeniedButCanUseGroupSocket(datadir.Default, err) {
		return Target{Data: datadir.Default}, nil
	}
	login, loginErr := logins.Load("")
	switch {
	case !errors.Is(loginErr, logins.ErrNotFound):
		return Target{Login: login}, loginErr
	case datadir.IsDeniedButHasGroupSocket(datadir.Default, err):
		return Target{Data: datadir.Default}, nil
	case errors.Is(err, fs.ErrPermission):
		return t, exit.Usagef("only root may use %s, and its node currently has no socket for other users; become root, or %s", datadir.Default, datadir.HowToChooseNode)
	}
	return t, exit.Usagef("no node given: %s", datadir.HowToChooseNode)
}

// ClientFromFlags returns a client for the node that the command talks to. With a login, it also announces the cluster
// and finds a node that answers.
func ClientFromFlags(c *cli.Context) (*client.Client, error) {
	t, err := FindTarget(c)
	if err != nil {
		return nil, err
	}
	cl, err := NewClient(t)
	if err != nil {
		return nil, err
	}
	if c.Bool("stale") {
		cl = cl.Stale()
	}
	if t.Login == nil {
		return cl, nil
	}
	if mayChangeCluster(c) {
		AnnounceCluster(c, t.Login)
	}
	if err := t.Login.Connect(c.Context, cl); err != nil {
		cl.Close()
		return nil, ExplainError(c, err)
	}
	return cl, nil
}

// NewClient returns a client for a target. It sends no request.
func NewClient(t Target) (*client.Client, error) {
	cfg, err := clientConfigFor(t)
	if err != nil {
		return nil, err
	}
	cfg.By = console.UserName()
	if t.Data != "" {
		if cfg.Socket, err = datadir.FindSocket(t.Data); err != nil {
			return nil, err
		}
	}
	cl, err := client.New(cfg)
	if err != nil {
		return nil, exit.Usagef("%v", err)
	}
	return cl, nil
}

func clientConfigFor(t Target) (client.Config, error) {
	if t.Login != nil {
		return t.Login.Config(), nil
	}
	cfg := client.Config{API: t.API}
	if t.API == "" {
		return cfg, nil
	}
	cfg.Credential = os.Getenv(flags.EnvCredential)
	file := os.Getenv(flags.EnvCA)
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

// WithClient returns an action that connects to the node, calls run, and adds advice to its error.
func WithClient(run func(c *cli.Context, cl *client.Client) error) cli.ActionFunc {
	return func(c *cli.Context) error {
		cl, err := ClientFromFlags(c)
		if err != nil {
			return err
		}
		defer cl.Close()
		defer ExplainWaitForLeader(c, cl)()
		return ExplainError(c, run(c, cl))
	}
}

// WithClientPrintingResult is like WithClient, for a command that changes something. The action prints
// the cluster's one-sentence answer.
func WithClientPrintingResult(run func(ctx context.Context, c *cli.Context, cl *client.Client) (apitype.Done, error)) cli.ActionFunc {
	return WithClient(func(c *cli.Context, cl *client.Client) error {
		done, err := run(c.Context, c, cl)
		if err == nil {
			PrintResult(c, done)
		}
		return err
	})
}

// PrintResult prints the cluster's answer to a change.
func PrintResult(c *cli.Context, done apitype.Done) {
	fmt.Fprintln(c.App.Writer, done.Message)
	if len(done.Siblings) > 0 {
		fmt.Fprintf(c.App.ErrWriter, "Its siblings were not restarted. A crash would also restart %s; add --group to include them.\n", console.ShortList(done.Siblings))
	}
}

// PreviewTimeout limits the reads that only serve to describe the effects of a change.
const PreviewTimeout = 2 * time.Second

// EventPageSize is the number of events in one request.
const EventPageSize = 500
