package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/knock"
	"github.com/selfware/selfware/cmd/selfware-node/progress"
	"github.com/selfware/selfware/internal/wait"
	"github.com/selfware/selfware/node"
)

// tokenFileTimeout is how long --token-file waits for the file.
const tokenFileTimeout = 60 * time.Second

// leaderContactTimeout is how long join keeps trying to reach the leader, which may have just changed.
const leaderContactTimeout = 5 * time.Second

func joinCommand(a *app) *cli.Command {
	return &cli.Command{
		Name: "join", Usage: "join a cluster through any of its nodes: prepare a data dir, and run the node", Category: catNode,
		ArgsUsage: "ADDR",
		Description: "   ADDR is a host, or host:port with the cluster port (7401) of a node there.\n" +
			"   A data dir that is prepared already is used as it is, so the same command starts the node again.\n" +
			"   With other flags it corrects one whose node the cluster has not accepted yet; later it changes\n" +
			"   --bind, --advertise and --port.",
		Flags: append(settingsFlags(),
			&cli.StringFlag{Name: "token", Usage: "join `TOKEN`, which \"selfware-node token\" prints on a node of the cluster [$SELFWARE_TOKEN]"},
			tokenFileFlag("read the token from `FILE`, waiting up to a minute for it to appear"),
			&cli.DurationFlag{Name: "wait", Value: time.Minute, Usage: "give up if nobody answers at ADDR for this `DURATION`"}),
		Action: a.joinNode,
	}
}

func (a *app) joinNode(c *cli.Context) error {
	dir, o, err := parseNodeFlags(c)
	if err != nil {
		return err
	}
	was, loadErr := node.Load(dir)
	token, err := readJoinToken(c, dir, errors.Is(loadErr, fs.ErrNotExist))
	if err != nil {
		return err
	}
	join := joinAsMember
	if access.IsWorkerToken(token) {
		join = joinAsWorker
	}
	s, err := join(c, dir, token, o)
	if err != nil {
		return err
	}
	if s.ID != was.ID {
		fmt.Fprintf(c.App.Writer, "Node %s of cluster %s is prepared in %s.\n", s.Name, s.ClusterID, dir)
	} else {
		reportAlreadyPrepared(c, dir, was, s)
	}
	return a.runNodeUnlessNoRun(c, dir)
}

func joinAsMember(c *cli.Context, dir, token string, o node.Options) (node.Settings, error) {
	s, fresh, err := node.Plan(dir, c.Args().First(), token, o)
	if err == nil && fresh {
		token, err = checkCanJoin(c, dir, token, &o)
	}
	if err != nil {
		return s, err
	}
	return node.Join(dir, c.Args().First(), token, o)
}

// checkCanJoin checks that the cluster accepts the token, and that the new node and the cluster can
// reach each other. It returns the token to join with, and adds the cluster's profile to o.
func checkCanJoin(c *cli.Context, dir, token string, o *node.Options) (string, error) {
	addr := c.Args().First()
	say := func(line string) { fmt.Fprintln(c.App.ErrWriter, line) }
	token, err := knock.Knock(c.Context, addr, token, c.Duration("wait"), say)
	if err != nil {
		return "", err
	}
	s, _, err := node.Plan(dir, addr, token, *o)
	if err != nil {
		return "", err
	}
	own, err := s.Address()
	if err != nil {
		return "", err
	}
	defer progress.Begin(c.Context, "the cluster to connect back to "+own).End()
	who := knock.Newcomer{Name: s.Name, Bind: s.Bind, Address: own}
	profile, err := knock.Meet(c.Context, who, addr, token, min(c.Duration("wait"), leaderContactTimeout), say)
	if o.Profile != "" && profile != "" && o.Profile != profile && err == nil {
		err = fmt.Errorf("cannot join with --profile %s: that of the cluster is %s, and all its nodes need the same", o.Profile, profile)
	}
	o.Profile = cmp.Or(o.Profile, profile)
	return token, err
}

// joinAsWorker prepares the data dir of a worker node. If no node answers, it retries for the duration
// of --wait.
func joinAsWorker(c *cli.Context, dir, text string, o node.Options) (node.Settings, error) {
	token, err := access.ParseWorkerToken(text)
	if err != nil {
		return node.Settings{}, fmt.Errorf("cannot join: %w", err)
	}
	patience, cancel := context.WithTimeout(c.Context, c.Duration("wait"))
	defer cancel()
	defer progress.Begin(patience, "the API of a node at "+c.Args().First()).End()
	return node.JoinAsWorker(dir, c.Args().First(), token.Cluster, o, func(addr, name string, public []byte) (got api.Enrolled, err error) {
		for first := true; ; first = false {
			var at *net.TCPAddr // the API accepts all of its IP addresses, but not all of its host names
			if at, err = net.ResolveTCPAddr("tcp", addr); err == nil {
				got, err = client.Enroll(c.Context, at.String(), token, name, public)
			}
			var refused *api.Problem
			switch {
			case err == nil:
				return got, nil
			case errors.Is(err, client.ErrForeign):
				return got, fmt.Errorf("cannot join through %s: the token is of another cluster, or from before its last rotate or lock; `selfware-node token --worker` makes another", addr)
			case errors.As(err, &refused) && refused.Status < http.StatusInternalServerError:
				return got, fmt.Errorf("cannot join through %s: %s", addr, refused.Detail)
			case first && patience.Err() == nil:
				fmt.Fprintf(c.App.ErrWriter, "waiting up to %v for the API of a node at %s\n", c.Duration("wait"), addr)
			}
			if !wait.Sleep(patience, time.Second/2) {
				return got, fmt.Errorf("cannot join: %w; a worker node joins through the API port of another node", err)
			}
		}
	})
}

// readJoinToken returns the token to join with. A prepared data dir already has a token, which is used
// if no other is available.
func readJoinToken(c *cli.Context, dir string, isNewDir bool) (string, error) {
	token, file := c.String("token"), c.String("token-file")
	if token == "" && file == "" {
		token = os.Getenv(envToken)
	}
	switch {
	case token != "" && file != "":
		return "", usagef("cannot use --token and --token-file at once")
	case file != "":
		patience := tokenFileTimeout
		if !isNewDir {
			patience = 0
		}
		text, err := waitForTokenFile(c.Context, file, patience, func(line string) { fmt.Fprintln(c.App.ErrWriter, line) })
		if err == nil || isNewDir {
			return stripBOMAndUTF16(text), err
		}
	case token != "":
		return token, nil
	case isNewDir:
		return "", usagef("no token: give --token TOKEN (or SELFWARE_TOKEN), or --token-file FILE; `selfware-node token` prints it on a node of the cluster")
	}
	return node.Token(dir)
}

// waitForTokenFile reads a token from a file, and waits if another node has yet to write the file.
func waitForTokenFile(ctx context.Context, path string, timeout time.Duration, printNotice func(string)) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	defer progress.Begin(ctx, "the token in "+path).End()
	said := false
	for {
		data, err := os.ReadFile(path)
		if text := strings.TrimSpace(string(data)); err == nil && text != "" {
			return text, nil
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", fmt.Errorf("cannot read the token: %w", err)
		}
		if !said && timeout > 0 {
			printNotice(fmt.Sprintf("waiting up to %v for the token in %s", timeout, path))
			said = true
		}
		if !wait.Sleep(ctx, 200*time.Millisecond) {
			return "", fmt.Errorf("cannot read the token: %s did not appear within %v; `init --token-file %s` on the first node writes it", path, timeout, path)
		}
	}
}
