package whatif

import (
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/dashboard"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/fileio"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/simulate"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// SimulateCommand returns the command simulate.
func SimulateCommand() *command.Command {
	return &command.Command{
		Name: "simulate", Usage: "test tree files against crashes and node failures in a simulated cluster", ArgsUsage: "FILE...",
		Group: command.PlanForFailures,
		Description: "   Runs the real supervision and placement code on a simulated clock. No program is started. Each\n   FILE is a tree file. A tree with the key after waits for other trees, as it does in a cluster.\n" +
			"   The file for --faults lists what goes wrong, and when:\n\n" +
			"       - {at: 10s, node: n2, down: 30s}\n" +
			"       - {at: 20s, crash: shop/web/*, times: 3, every: 100ms}\n" +
			"       - {at: 1m, partition: [n1, n2], for: 20s}\n" +
			"       - {at: 2m, leader: down, for: 10s}\n" +
			"       - {at: 3m, drain: n3}\n" +
			"       - {at: 4m, apply: new.yaml}\n\n" +
			"   The last entry applies a new version of a tree. Its path is relative to the folder of the faults file.",
		Completions: []command.Completion{{Flag: "delays", Words: []string{"typical", "worst"}}},
		Examples: []command.Example{
			{Args: "simulate shop.yaml --random 5", Purpose: "Simulate five random faults"},
			{Args: "simulate shop.yaml --faults faults.yaml --nodes 5", Purpose: "Simulate your own list of faults on five nodes"},
		},
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "nodes", Value: 3, Usage: "`NUMBER` of nodes: n1, n2 and so on"},
			&cli.StringFlag{Name: "faults", Usage: "`FILE` that lists the faults to simulate"},
			&cli.IntFlag{Name: "random", Usage: "simulate `N` random faults", DefaultText: "none"},
			&cli.Uint64Flag{Name: "seed", Value: 1, Usage: "seed for --random; the same `NUMBER` gives the same faults"},
			&cli.BoolFlag{Name: "plan", Usage: "only print the faults of --random, in the format of --faults", DisableDefaultText: true},
			&cli.StringFlag{Name: "profile", Value: string(gossip.DefaultProfile), Usage: "timeout `PROFILE` to assume: patient, lan, cloud, fast or wan"},
			&cli.StringFlag{Name: "delays", Value: "worst", Usage: "assume the worst or the typical `DELAYS` of the profile"},
			&cli.DurationFlag{Name: "for", Value: 10 * time.Minute, Usage: "`DURATION` to simulate"},
			&cli.StringFlag{Name: "start", Value: simulate.DefaultStart, Usage: "date and `TIME` at the start, for the schedules of jobs"},
			&cli.DurationFlag{Name: "job-time", Value: simulate.DefaultJobTime, Usage: "`DURATION` of each run of a job"},
			&cli.StringSliceFlag{Name: "label", Usage: "label of a node, as `NODE:KEY=VALUE`; may be repeated"},
			dashboard.ServeFlag("the simulation in real time"),
			&cli.DurationFlag{Name: "at", Usage: "with --serve: skip this `DURATION` at the start"},
			dashboard.ListenFlag(),
			flags.JSON(),
		},
		Action: runSimulation,
	}
}

func runSimulation(c *cli.Context) error {
	if err := dashboard.CheckServeFlags(c, "json", "plan"); err != nil {
		return err
	}
	cfg, err := simulationConfigFromFlags(c)
	if err != nil {
		return err
	}
	if cfg.Faults, err = loadOrGenerateFaults(c, &cfg); err != nil {
		return err
	}
	if c.Bool("plan") {
		_, err := c.App.Writer.Write(spec.FormatFaults(cfg.Faults))
		return err
	}
	if c.Bool("serve") {
		return dashboard.ServeSimulation(c, cfg)
	}
	r, err := simulate.Run(cfg)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return console.PrintJSON(c, r)
	}
	show.Simulation(c.App.Writer, r, console.Style())
	return nil
}

func simulationConfigFromFlags(c *cli.Context) (simulate.Config, error) {
	cfg := simulate.Config{Nodes: c.Int("nodes"), Profile: c.String("profile"), For: c.Duration("for"), JobTime: c.Duration("job-time")}
	if cfg.Start.UnmarshalText([]byte(c.String("start"))) != nil {
		return cfg, exit.Usagef("cannot use --start %q: write a time such as 2029-03-25T01:55:00+01:00", c.String("start"))
	}
	switch c.String("delays") {
	case "worst":
	case "typical":
		cfg.Typical = true
	default:
		return cfg, exit.Usagef("cannot use --delays %q: write worst or typical", c.String("delays"))
	}
	for _, file := range c.Args().Slice() {
		tree, _, err := treefile.Read(c, file)
		if err != nil {
			return cfg, err
		}
		cfg.Trees = append(cfg.Trees, tree)
	}
	var err error
	if cfg.Labels, err = parseNodeLabels(c.StringSlice("label"), simulate.NodeNames(max(0, min(cfg.Nodes, simulate.MaxNodes)))); err != nil {
		return cfg, err
	}
	if err := cfg.Validate(); err != nil {
		return cfg, exit.Usagef("%v", err)
	}
	return cfg, nil
}

// parseNodeLabels parses labels of the form NODE:KEY=VALUE.
func parseNodeLabels(texts, nodes []string) (map[string]map[string]string, error) {
	labels := make(map[string]map[string]string)
	for _, text := range texts {
		node, label, ok := strings.Cut(text, ":")
		key, value, has := strings.Cut(label, "=")
		switch {
		case !ok || !has || key == "":
			return nil, exit.Usagef("cannot use --label %q: write NODE:KEY=VALUE, such as n1:disk=ssd", text)
		case !slices.Contains(nodes, node):
			return nil, exit.Usagef("cannot use --label %q: the nodes are %s", text, strings.Join(nodes, ", "))
		case labels[node] == nil:
			labels[node] = make(map[string]string)
		}
		labels[node][key] = value
	}
	return labels, nil
}

// loadOrGenerateFaults reads the plan of faults from --faults, or generates a random plan for --random.
func loadOrGenerateFaults(c *cli.Context, cfg *simulate.Config) ([]spec.Fault, error) {
	file, n := c.String("faults"), c.Int("random")
	switch {
	case file != "" && c.IsSet("random"):
		return nil, exit.Usagef("cannot use --faults and --random at once: give only one of them")
	case !c.IsSet("random") && (c.IsSet("seed") || c.Bool("plan")):
		return nil, exit.Usagef("flags --seed and --plan have no effect without --random N")
	case c.IsSet("random") && (n < 1 || n > spec.MaxFaults):
		return nil, exit.Usagef("cannot use --random %d: the number of faults must be from 1 to %d", n, spec.MaxFaults)
	case c.IsSet("random"):
		return simulate.Draw(*cfg, c.Uint64("seed"), n), nil
	case file == "" && (cfg.HasJobs() || c.Bool("serve")): // there is something to see without faults
		return nil, nil
	case file == "":
		return nil, exit.Usagef("no faults: give --faults FILE, or --random N to generate some")
	}
	data, err := fileio.Read(c, file, spec.MaxFile)
	if err != nil {
		return nil, err
	}
	cfg.Files = make(map[string]tree.Spec)
	return spec.ParseFaults(file, data, simulate.NodeNames(cfg.Nodes), cfg.Workers(), func(name string) ([]string, error) {
		path := name
		if !filepath.IsAbs(path) {
			path = filepath.Join(filepath.Dir(file), path)
		}
		tree, _, err := treefile.Read(c, path)
		cfg.Files[name] = tree
		return cfg.WorkersOf(tree), err
	})
}
