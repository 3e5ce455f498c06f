package connect

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptrace"
	"os"
	"sync"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/show"
)

// LeaderPatience is how long a command waits for a leader before it says that it is waiting.
const LeaderPatience = time.Second

// WithClientOrLastKnown returns the action for a command that shows the cluster. If there is no leader,
// the action shows the last state that the node knows, and still fails. With --json or --file it only
// fails, because programs ask for an old state with --stale. For a person it waits one second for a
// leader; for a script it waits as long as the node does.
func WithClientOrLastKnown(run func(c *cli.Context, cl *client.Client) error) cli.ActionFunc {
	return WithClient(func(c *cli.Context, cl *client.Client) error {
		if c.Bool("json") || c.Bool("file") {
			return run(c, cl)
		}
		if c.Bool("stale") {
			if h, err := cl.Health(c.Context); err == nil && h.Leader == "" {
				if st, err := cl.Status(c.Context); err == nil {
					show.LastKnown(c.App.ErrWriter, st.Cluster.AsOf, console.Style())
				}
			}
			return run(c, cl)
		}
		if console.Style().Person && !c.Bool("follow") && staysLeaderless(c.Context, cl) {
			err := showLastKnown(c, cl.Stale(), errors.New("the cluster has no leader at the moment"), run)
			if c.Bool("stale") { // otherwise a leader has appeared, and nothing was shown yet
				return err
			}
		}
		err := run(c, cl)
		var p *apitype.Problem
		if !errors.As(err, &p) || p.Status < 500 {
			return err
		}
		return showLastKnown(c, cl.Stale(), err, run)
	})
}

// showLastKnown runs a command again on the last state that the node knows. It returns an error that
// says why the current state is not available.
func showLastKnown(c *cli.Context, cl *client.Client, cause error, run func(*cli.Context, *client.Client) error) error {
	st, err := cl.Status(c.Context)
	if err != nil || st.Cluster.Leader != "" {
		return cause
	}
	_ = c.Set("stale", "true")
	if c.Command.Name == "logs" { // stdout has only the output of programs, which goes on without a leader
		show.LastKnown(c.App.ErrWriter, st.Cluster.AsOf, console.Style())
	} else {
		_ = c.Set("follow", "false") // only events has this flag
		show.LastKnown(c.App.Writer, st.Cluster.AsOf, console.Style())
	}
	err = run(c, cl)
	if text := show.NoMajority(st.Nodes); text != "" {
		cause = errors.New(text)
	}
	if err != nil { // for example, there is no such tree
		cause = fmt.Errorf("%v\n%v", ExplainError(c, err), cause)
	}
	return cause
}

// ExplainWaitForLeader makes a command say so, once, if a request stays unanswered while the node knows no leader. If the
// node turns out to be too old, it ends the command instead. Call stop when the command has sent its last request.
func ExplainWaitForLeader(c *cli.Context, cl *client.Client) (stop func()) {
	ownsScreen := c.Command.Name == "top"
	if ownsScreen || c.Bool("stale") {
		return func() {}
	}
	isSilent := c.Bool("json") && !console.IsTerminal(os.Stderr)
	ctx, cancel := context.WithCancel(c.Context)
	late := time.NewTimer(LeaderPatience)
	late.Stop()
	command, endCommand := context.WithCancelCause(c.Context)
	c.Context = httptrace.WithClientTrace(command, &httptrace.ClientTrace{
		WroteHeaders:         func() { late.Reset(LeaderPatience) },
		GotFirstResponseByte: func() { late.Stop() },
	})
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-late.C:
			}
			late.Reset(LeaderPatience) // the node may not have noticed yet that its leader is gone
			h, err := cl.Health(ctx)
			if errors.As(err, new(*release.TooOldError)) {
				endCommand(err)
				return
			}
			if err == nil && h.Leader == "" && !isSilent {
				fmt.Fprintln(c.App.ErrWriter, "no leader at the moment: waiting for one, which needs a majority of the voters")
				return
			}
		}
	})
	return func() {
		cancel()
		watcher.Wait()
	}
}

// AwaitLeader waits for a leader as long as the node does. It returns only the error that says that there is none.
func AwaitLeader(ctx context.Context, cl *client.Client) error {
	_, err := cl.Nodes(ctx)
	if p, ok := errors.AsType[*apitype.Problem](err); ok && p.Code == apitype.CodeNoLeader {
		return err
	}
	return nil
}

// staysLeaderless reports whether the node knows no leader, and does not learn of one within
// LeaderPatience.
func staysLeaderless(ctx context.Context, cl *client.Client) bool {
	for end := time.Now().Add(LeaderPatience); time.Now().Before(end); {
		if h, err := cl.Health(ctx); err != nil || h.Leader != "" || !wait.Sleep(ctx, LeaderPatience/10) {
			return false
		}
	}
	return true
}
