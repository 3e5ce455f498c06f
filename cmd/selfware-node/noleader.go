package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/show"
)

// leaderNote is how long a command waits for a leader before it tells a person that it does.
const leaderNote = time.Second

// lookUp runs a command that shows the cluster. If there is no leader, it shows the last state that
// the node knows, and fails all the same. With --json or --file it only fails: programs ask for an
// old state by --stale. A person waits a second for a leader, a script as long as the node does.
func lookUp(run func(c *cli.Context, cl *client.Client) error) cli.ActionFunc {
	return speak(func(c *cli.Context, cl *client.Client) error {
		if c.Bool("json") || c.Bool("file") {
			return run(c, cl)
		}
		if c.Bool("stale") {
			if h, err := cl.Health(c.Context); err == nil && h.Leader == "" {
				if st, err := cl.Status(c.Context); err == nil {
					show.LastKnown(c.App.ErrWriter, st.Cluster.AsOf, style())
				}
			}
			return run(c, cl)
		}
		if style().Person && !c.Bool("follow") && staysLeaderless(c.Context, cl) {
			err := showLastKnown(c, cl.Stale(), errors.New("the cluster has no leader at the moment"), run)
			if c.Bool("stale") { // or else nothing was shown, since a leader has come
				return err
			}
		}
		note := time.AfterFunc(leaderNote, func() { noteWait(c, cl) })
		err := run(c, cl)
		note.Stop()
		var p *api.Problem
		if !errors.As(err, &p) || p.Status < 500 {
			return err
		}
		return showLastKnown(c, cl.Stale(), err, run)
	})
}

// showLastKnown runs a command again, on the last state that the node knows, and returns why it
// could not have the present one.
func showLastKnown(c *cli.Context, cl *client.Client, why error, run func(*cli.Context, *client.Client) error) error {
	st, err := cl.Status(c.Context)
	if err != nil || st.Cluster.Leader != "" {
		return why
	}
	for name, value := range map[string]string{"stale": "true", "follow": "false"} {
		_ = c.Set(name, value) // events alone has --follow
	}
	show.LastKnown(c.App.Writer, st.Cluster.AsOf, style())
	err = run(c, cl)
	if text := show.NoMajority(st.Nodes); text != "" {
		why = errors.New(text)
	}
	if err != nil { // there is no such tree, say
		why = fmt.Errorf("%v\n%v", explain(c, err), why)
	}
	return why
}

// noteWait tells a person that a command waits for a leader.
func noteWait(c *cli.Context, cl *client.Client) {
	if h, err := cl.Health(c.Context); err == nil && h.Leader == "" && isTerminal(os.Stderr) {
		_, _ = io.WriteString(c.App.ErrWriter, fmt.Sprintln("no leader at the moment: waiting for one"))
	}
}

// staysLeaderless reports whether the node knows no leader, and does not learn of one within leaderNote.
func staysLeaderless(ctx context.Context, cl *client.Client) bool {
	for end := time.Now().Add(leaderNote); time.Now().Before(end); {
		if h, err := cl.Health(ctx); err != nil || h.Leader != "" || !pause(ctx, leaderNote/10) {
			return false
		}
	}
	return true
}
