package diagnose

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/view"
)

// DoctorCommand returns the command doctor.
func DoctorCommand() *command.Command {
	return &command.Command{
		Name: "doctor", Usage: "check the ports, disks, clocks and setup of all machines, and suggest fixes",
		Group: command.Troubleshoot,
		Description: "   The command changes nothing and works without a leader. If the node is not running, it checks only this\n" +
			"   machine. Each node that has what images need starts a small container, and removes it again. The command\n" +
			"   exits with code 1 if it finds a critical problem (✖).",
		Examples: []command.Example{
			{Args: "doctor", Purpose: "Check all machines of the cluster"},
			{Args: "doctor --before-join 10.0.0.1 --token-file join-token", Purpose: "Check a new machine before it joins the cluster"},
		},
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "before-join", Usage: "check a machine that has no node yet, and its connection to the node at `ADDR`"},
			&cli.StringFlag{Name: "token", Usage: "with --before-join: the join `TOKEN`, which lets the nodes test their connections to this machine too [$SELFWARE_TOKEN]"},
			&cli.StringFlag{Name: "token-file", Usage: "with --before-join: read the token from `FILE`"},
			&cli.StringFlag{Name: "bind", Usage: "with --before-join: `IP` address that the node will have (default: the address from which this machine reaches ADDR)"},
			&cli.IntFlag{Name: "port", Value: defaultGossipPort, Usage: "with --before-join: gossip `PORT` that the node will have"},
			flags.JSON(),
		},
		Action: runDoctor,
	}
}

// diagnosis is the output of doctor.
type diagnosis struct {
	Findings []doctor.Finding `json:"findings"`
	Overview *view.Overview   `json:"overview,omitempty"`
}

func runDoctor(c *cli.Context) error {
	examine := examineCluster
	if c.IsSet("before-join") {
		examine = examineBeforeJoin
	}
	d, err := examine(c)
	if err = cmp.Or(context.Cause(c.Context), err); err != nil {
		return err
	}
	if c.Bool("json") {
		err = console.PrintJSON(c, d)
	} else {
		show.Findings(c.App.Writer, d.Findings)
		if d.Overview != nil {
			fmt.Fprintln(c.App.Writer, "\nChildren and nodes:")
			show.Problems(c.App.Writer, *d.Overview, view.MaxProblems, console.Style())
		}
	}
	if d.Overview != nil && d.Overview.Act > 0 || slices.ContainsFunc(d.Findings, func(f doctor.Finding) bool { return f.Level == doctor.Act }) {
		return exit.Code(exit.Failed)
	}
	return err
}

func examineCluster(c *cli.Context) (d diagnosis, err error) {
	if err := flags.Refuse(c, "has no effect without --before-join", "token", "token-file", "bind", "port"); err != nil {
		return d, err
	}
	s, err := findInspectionTarget(c)
	if err != nil {
		return d, err
	}
	var listing sync.WaitGroup
	var unlisted []doctor.Finding
	if s.cl != nil {
		listing.Go(func() {
			ctx, cancel := context.WithTimeout(c.Context, nodeListTimeout)
			defer cancel()
			if o, err := s.cl.Problems(ctx); err != nil {
				unlisted = append(unlisted, doctor.Found(doctor.Watch, "problems", "cannot list the problems: %v", err))
			} else {
				d.Overview = &o
			}
		})
	}
	found, err := s.runChecks(c.Context)
	listing.Wait()
	d.Findings = append(found, unlisted...)
	return d, err
}
