package admin

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/doctor"
	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/remote/logins"
	"github.com/selfware/selfware/internal/remote/machines"
	"github.com/selfware/selfware/internal/remote/ssh"
)

// machinePollInterval is longer than await.PollInterval, because each question starts several processes on a machine.
const machinePollInterval = 3 * time.Second

// errDryRun stops a machines command after it has printed its plan.
var errDryRun = errors.New("dry run")

// MachinesCommand returns the command machines.
func MachinesCommand() *command.Command {
	return &command.Command{
		Name: "machines", Usage: "set up, upgrade and reboot the cluster's machines over SSH",
		Group: command.SetUpCluster,
		Subcommands: []*command.Command{
			{
				Name: "add", Usage: "create a cluster from machines, or add them to your cluster, and log in", ArgsUsage: "HOST...",
				Description: "   HOST is [USER@]HOST[:PORT] for ssh. Each machine needs systemd, apt, and root or sudo without a password.\n" +
					"   The command shows its plan and asks first. It is safe to repeat, and changes no firewall. To create a\n" +
					"   second cluster, give it a new name with --cluster.",
				Examples: []command.Example{
					{Args: "machines add root@203.0.113.1 root@203.0.113.2 root@203.0.113.3", Purpose: "Turn three machines into a cluster, and log in"},
					{Args: "machines add admin@test1 --cluster staging", Purpose: "Create a second cluster"},
				},
				Flags: machineFlags(installSourceFlag(),
					&cli.StringFlag{Name: "network", Usage: "`CIDR` of the network between the nodes (default: a private network that works, or else the addresses that SSH reaches)"},
					&cli.StringFlag{Name: "publish", Usage: "`WHERE` nodes on a private network open ports with the key publish: private or public (default: ask; private with --yes)"},
					&cli.StringFlag{Name: "profile", Usage: "timeout `PROFILE` of a new cluster: patient (rented machines), lan (your own hardware), cloud, fast or wan (several sites) (default: patient)"}),
				Action: withMachines(addMachines),
			},
			{
				Name: "upgrade", Usage: "install this client's version on one machine at a time, while programs keep running",
				Examples: []command.Example{{Args: "machines upgrade", Purpose: "Upgrade all nodes to the version of this client"}},
				Flags: machineFlags(installSourceFlag(),
					&cli.BoolFlag{Name: "hold", Usage: "stay able to go back to the previous version until you run upgrade --finish", DisableDefaultText: true}),
				Action: withMachines(func(c *cli.Context, o *machines.Operator, cluster machines.Cluster) error {
					return o.Upgrade(c.Context, cluster, c.Bool("hold"))
				}),
			},
			{
				Name: "reboot", Usage: "drain, reboot and undrain one machine at a time",
				Examples: []command.Example{{Args: "machines reboot --if-needed --yes", Purpose: "Reboot the machines whose system updates need it"}},
				Flags: machineFlags(
					&cli.BoolFlag{Name: "if-needed", Usage: "reboot only the machines that have the file /run/reboot-required", DisableDefaultText: true},
					&cli.BoolFlag{Name: "pause", Usage: "pause a node that has a volume without a mirror, or children that cannot move; its children are down meanwhile", DisableDefaultText: true}),
				Action: withMachines(func(c *cli.Context, o *machines.Operator, cluster machines.Cluster) error {
					return o.Reboot(c.Context, cluster, machines.RebootOptions{IfNeeded: c.Bool("if-needed"), MayPause: c.Bool("pause"), IsAttended: !c.Bool("yes")})
				}),
			},
		},
	}
}

func installSourceFlag() cli.Flag {
	return &cli.StringFlag{Name: "from", Usage: "install from this `PATH`: a binary for Linux or its folder (make build-linux), or a folder of packages (make release) (default: this binary)"}
}

// machineFlags adds the flags that all machines commands have.
func machineFlags(own ...cli.Flag) []cli.Flag {
	return append(own,
		&cli.DurationFlag{Name: "timeout", Value: 10 * time.Minute, Usage: "stop if one step takes longer than this `DURATION`"},
		&cli.BoolFlag{Name: "dry-run", Usage: "show the plan, and change nothing", DisableDefaultText: true},
		flags.Yes())
}

// withMachines returns an action that calls run for the cluster of the chosen login.
func withMachines(run func(*cli.Context, *machines.Operator, machines.Cluster) error) cli.ActionFunc {
	return func(c *cli.Context) error {
		o, err := newMachineOperator(c)
		if err != nil {
			return err
		}
		cluster, err := findClusterOfMachines(c)
		if err != nil {
			return err
		}
		if err := run(c, o, cluster); !errors.Is(err, errDryRun) {
			return err
		}
		return nil
	}
}

func newMachineOperator(c *cli.Context) (o *machines.Operator, err error) {
	if c.Duration("timeout") < time.Second {
		return nil, exit.Usagef("cannot use --timeout %v: it must be at least 1s", c.Duration("timeout"))
	}
	o = &machines.Operator{
		Remote: machines.SSH{}, Out: c.App.Writer, Timeout: c.Duration("timeout"), PollInterval: machinePollInterval,
		Source: machines.Source{Folder: c.String("from"), Arch: runtime.GOARCH, Version: c.App.Version, Level: release.Level},
		Confirm: func() error {
			if c.Bool("dry-run") {
				return errDryRun
			}
			return console.Confirm(c, "Go on?")
		},
	}
	if datadir.CanRunNodes {
		o.Source.Binary, err = os.Executable()
	}
	return o, err
}

// findClusterOfMachines returns the cluster of the chosen login. Only `machines add` works without a login.
func findClusterOfMachines(c *cli.Context) (machines.Cluster, error) {
	cluster := machines.Cluster{Name: flags.ChosenCluster(c)}
	hasOtherTarget := c.String("data")+c.String("api") != "" || cluster.Name == "" && os.Getenv(flags.EnvData)+os.Getenv(flags.EnvAPI) != ""
	if hasOtherTarget {
		return cluster, exit.Usagef("cannot use --data, --api or their variables with this command, which uses SSH; choose the cluster with --cluster NAME")
	}
	switch login, err := logins.Load(cluster.Name); {
	case err == nil:
		connect.AnnounceCluster(c, login)
		return machines.ClusterOf(login), nil
	case !errors.Is(err, logins.ErrNotFound):
		return cluster, err
	case c.Command.Name != "add":
		return cluster, exit.Usagef("%v; name the cluster's machines with `selfware-node machines add HOST...`", err)
	}
	if err := logins.CheckName(cluster.Name); err != nil && cluster.Name != "" {
		return cluster, exit.Usagef("%v", err)
	}
	return cluster, nil
}

func parseAddOptions(c *cli.Context) (options machines.AddOptions, err error) {
	options.Publish, options.Profile = c.String("publish"), c.String("profile")
	options.Network, err = netip.ParsePrefix(c.String("network"))
	switch {
	case err != nil && c.IsSet("network"):
		return options, exit.Usagef("cannot use --network %q: write a network such as 10.0.0.0/16", c.String("network"))
	case !slices.Contains([]string{"", machines.PublishPrivate, machines.PublishPublic}, options.Publish):
		return options, exit.Usagef("cannot use --publish %q: choose private or public", options.Publish)
	case !slices.Contains([]string{"", "lan", "patient", "cloud", "fast", "wan"}, options.Profile):
		return options, exit.Usagef("cannot use --profile %q: choose lan, patient, cloud, fast or wan", options.Profile)
	}
	for _, destination := range c.Args().Slice() {
		host, err := ssh.Parse(destination)
		if err != nil {
			return options, exit.Usagef("%v", err)
		}
		options.Hosts = append(options.Hosts, host)
	}
	options.AskPublic = func() bool {
		const question = "The nodes will use a private network. A `url` is public in any case.\n" +
			"Should ports with `publish` (in Compose, `ports`) be public too?"
		return console.ShouldPrompt(c) && !c.Bool("dry-run") && console.Confirm(c, question) == nil
	}
	options.SavedLogins = logins.List()
	return options, nil
}

func addMachines(c *cli.Context, o *machines.Operator, cluster machines.Cluster) error {
	options, err := parseAddOptions(c)
	if err != nil {
		return err
	}
	added, err := o.Add(c.Context, cluster, options)
	if err != nil {
		return err
	}
	login, err := added.SaveLogin(c.Context)
	if err != nil {
		return fmt.Errorf("the nodes are up, but you are not logged in: %w\nTo continue, run the command again", err)
	}
	reportErr := o.PrintReport(c.Context, added, func(all []doctor.Finding) { show.Findings(c.App.Writer, all) })
	_, err = fmt.Fprintf(c.App.Writer, "You are logged in to the cluster %s, through SSH.\n", login.Label())
	connect.WarnIfLoginIsOverridden(c, login)
	return cmp.Or(reportErr, err)
}
