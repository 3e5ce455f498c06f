//go:build linux && !clientonly

package daemon

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/knock"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/cli/signals"
	"github.com/selfware/selfware/internal/decide/profiles"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/remote/peerversion"
)

// leaderContactTimeout is how long join keeps trying to reach the leader, which may have just changed.
const leaderContactTimeout = 5 * time.Second

// JoinCommand returns the command join.
func JoinCommand(sig *signals.Handler) *command.Command {
	l := launcher{signals: sig}
	return &command.Command{
		Name: "join", Usage: "add this machine to a cluster and run its node",
		ArgsUsage: "ADDR",
		Group:     command.SetUpCluster,
		Description: "   ADDR is the host of any node in the cluster, or host:port if its cluster port is not 7401. The command\n" +
			"   prepares the data dir and runs the node in the foreground.\n\n" +
			"   If the data dir is already prepared, the same command starts the node again. Until the cluster has\n" +
			"   accepted the node, you can correct any setting by repeating the command with other flags. After that,\n" +
			"   only --bind, --advertise, --port and --store can be changed this way.",
		Examples: []command.Example{
			{Args: "join 10.0.0.1 --data /var/lib/selfware --token-file join-token", Purpose: "Join the cluster of the node at 10.0.0.1"},
			{Args: "join 10.0.0.1 --data /var/lib/selfware --token-file join-token --label disk=ssd --no-run", Purpose: "Only prepare the node, and give it a label"},
		},
		Flags: append(settingsFlags(),
			&cli.StringFlag{Name: "token", Usage: "join `TOKEN`, which \"selfware-node token\" prints on a node of the cluster [$SELFWARE_TOKEN]"},
			flags.TokenFile("read the join token from `FILE`; if the file is missing or empty, wait for it until the timeout; a member ignores the token of another cluster, except with --no-run"),
			&cli.DurationFlag{Name: "timeout", Value: time.Minute, Usage: "wait up to this `DURATION` for the token file, and as long again for a node at ADDR"}),
		Action: l.joinNode,
	}
}

func (l launcher) joinNode(c *cli.Context) error {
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
	if errors.Is(err, node.ErrOtherCluster) && c.String("token-file") != "" && !c.Bool("no-run") {
		s, err = stayInOwnCluster(c, dir, was, o)
	}
	if err != nil {
		return err
	}
	if s.ID != was.ID {
		fmt.Fprintf(c.App.Writer, "Node %s of cluster %s is prepared in %s.\n", s.Name, s.ClusterID, dir)
	} else {
		reportAlreadyPrepared(c, dir, was, s)
	}
	return l.runNodeUnlessNoRun(c, dir)
}

// stayInOwnCluster lets an accepted node start although its token file belongs to another cluster. Other nodes can write
// to a shared file, and a refusal to start could cost the cluster its quorum.
func stayInOwnCluster(c *cli.Context, dir string, s node.Settings, o node.Options) (node.Settings, error) {
	token, err := node.Token(dir)
	if err != nil {
		return s, err
	}
	fmt.Fprintf(c.App.ErrWriter, "warning: the token in %s belongs to another cluster, and is ignored: node %s stays in cluster %s. "+
		"If a node has run init after losing its disk, stop it, and let it join with an empty data dir. "+
		"To correct the file, save the output of `selfware-node token` on this cluster in it.\n", c.String("token-file"), s.Name, s.ClusterID)
	return node.Join(dir, c.Args().First(), token, o)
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
	token, err := knock.Knock(c.Context, addr, token, c.Duration("timeout"), say)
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
	profile, err := knock.Meet(c.Context, who, addr, token, min(c.Duration("timeout"), leaderContactTimeout), say)
	canMix := profiles.Base(gossip.Profile(o.Profile)) == profiles.Base(gossip.Profile(profile))
	if o.Profile != "" && profile != "" && !canMix && err == nil {
		err = fmt.Errorf("cannot join with --profile %s: the cluster uses the profile %s, and all nodes must use the same profile", o.Profile, profile)
	}
	o.Profile = cmp.Or(o.Profile, profile)
	return token, err
}

// joinAsWorker prepares the data dir of a worker node. If no node answers, it retries for the duration
// of --timeout.
func joinAsWorker(c *cli.Context, dir, text string, o node.Options) (node.Settings, error) {
	token, err := access.ParseWorkerToken(text)
	if err != nil {
		return node.Settings{}, fmt.Errorf("cannot join: %w", err)
	}
	patience, cancel := context.WithTimeout(c.Context, c.Duration("timeout"))
	defer cancel()
	defer progress.Begin(patience, "the API of a node at "+c.Args().First()).End()
	return node.JoinAsWorker(dir, c.Args().First(), token.Cluster, o, func(addr, name string, public []byte) (got apitype.Enrolled, err error) {
		for first := true; ; first = false {
			var at *net.TCPAddr // the API accepts all of its IP addresses, but not all of its host names
			if at, err = net.ResolveTCPAddr("tcp", addr); err == nil {
				if tooOld := peerversion.Check(c.Context, new(net.Dialer), []string{at.String()}); tooOld != nil {
					return got, fmt.Errorf("cannot join: %w", tooOld)
				}
				got, err = client.Enroll(c.Context, at.String(), token, name, public)
			}
			var refused *apitype.Problem
			switch {
			case err == nil:
				return got, nil
			case errors.Is(err, client.ErrForeign):
				return got, fmt.Errorf("cannot join through %s: the token belongs to another cluster, or was revoked by rotate or lock; create a new token with `selfware-node token --worker`", addr)
			case errors.As(err, &refused) && refused.Status < http.StatusInternalServerError:
				return got, fmt.Errorf("cannot join through %s: %s", addr, refused.Detail)
			case first && patience.Err() == nil:
				fmt.Fprintf(c.App.ErrWriter, "waiting up to %v for the API of a node at %s\n", c.Duration("timeout"), addr)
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
		token = os.Getenv(flags.EnvToken)
	}
	switch {
	case token != "" && file != "":
		return "", exit.Usagef("cannot use --token and --token-file together")
	case file != "":
		patience := c.Duration("timeout")
		if !isNewDir {
			patience = 0
		}
		text, err := fileio.WaitForToken(c.Context, file, patience, func(line string) { fmt.Fprintln(c.App.ErrWriter, line) })
		if err == nil || isNewDir {
			return text, err
		}
	case token != "":
		return token, nil
	case isNewDir:
		return "", exit.Usagef("no token: give --token TOKEN (or SELFWARE_TOKEN), or --token-file FILE; to get the token, run `selfware-node token` on a node of the cluster")
	}
	return node.Token(dir)
}
