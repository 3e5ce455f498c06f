package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/cmd/selfware-node/knock"
	"github.com/selfware/selfware/cmd/selfware-node/progress"
	"github.com/selfware/selfware/node"
)

// tokenFileTimeout is how long --token-file waits for the file.
const tokenFileTimeout = 60 * time.Second

// leaderContactTimeout is how long join keeps trying to reach the leader, which may have just changed.
const leaderContactTimeout = 5 * time.Second

func (a *app) nodeCommands() []*cli.Command {
	tokenFile := func(usage string) cli.Flag { return &cli.StringFlag{Name: "token-file", Usage: usage} }
	return []*cli.Command{
		{
			Name: "init", Usage: "start a new cluster: prepare the data dir of its first node, and run the node", Category: catNode,
			Description: "   A data dir that is prepared already is used as it is, so the same command starts the node again.\n" +
				"   With other flags it corrects one whose node has never run; later it changes --bind, --advertise and --port.",
			Flags:  append(settingsFlags(), tokenFile("also write the join token to `FILE` (mode 0600)")),
			Action: a.initNode,
		},
		{
			Name: "join", Usage: "join a cluster through any of its nodes: prepare a data dir, and run the node", Category: catNode,
			ArgsUsage: "ADDR",
			Description: "   ADDR is a host, or host:port with the cluster port (7401) of a node there.\n" +
				"   A data dir that is prepared already is used as it is, so the same command starts the node again.\n" +
				"   With other flags it corrects one whose node the cluster has not accepted yet; later it changes\n" +
				"   --bind, --advertise and --port.",
			Flags: append(settingsFlags(),
				&cli.StringFlag{Name: "token", Usage: "join `TOKEN`, which \"selfware-node token\" prints on a node of the cluster [$SELFWARE_TOKEN]"},
				tokenFile("read the token from `FILE`, waiting up to a minute for it to appear"),
				&cli.DurationFlag{Name: "wait", Value: time.Minute, Usage: "give up if nobody answers at ADDR for this `DURATION`"}),
			Action: a.joinNode,
		},
		{
			Name: "run", Usage: "run the node of a prepared data dir", Category: catNode,
			Flags:  []cli.Flag{logLevelFlag(), logFormatFlag(), stopTimeoutFlag(), apiNameFlag(), orInitFlag()},
			Before: saveAPINames,
			Action: a.runNode,
		},
		a.agentCommand(),
		upgradeCommand(),
		tokenCommand(),
		{
			Name: "leave", Usage: "remove a node from the cluster for good; without NODE, that of --data", Category: catNode,
			ArgsUsage: "[NODE]",
			Flags: []cli.Flag{
				yesFlag(),
				&cli.BoolFlag{Name: "stolen", Usage: "somebody else may have the node's data dir: also make all keys of the cluster new", DisableDefaultText: true},
			},
			Action: withClient(removeNode),
		},
	}
}

func settingsFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "name", Usage: "`NAME` of the node (default: the host name)"},
		&cli.StringFlag{Name: "bind", Usage: "`IP` address to listen on (default: 127.0.0.1; for join, the address from which this machine reaches ADDR)"},
		&cli.StringFlag{Name: "advertise", Usage: "`ADDRESS` at which other nodes reach this one (default: --bind, or the address found at each start if that is 0.0.0.0 or ::)"},
		&cli.StringFlag{Name: "profile", Usage: "`PROFILE` of timeouts, the same on all nodes: lan, fast (an idle local network) or wan (several sites) (default: lan; for join, that of the cluster)"},
		&cli.StringSliceFlag{Name: "label", Usage: "label `KEY=VALUE`, which children can ask for with needs; may be repeated"},
		&cli.StringFlag{Name: "cpu", Usage: "CPU `CORES` that children can reserve, such as 4 or 1500m (default: all)"},
		&cli.StringFlag{Name: "memory", Usage: "memory in `BYTES` that children can reserve, such as 8GiB (default: all)"},
		&cli.IntFlag{Name: "port", Usage: "gossip `PORT`; the next two are the cluster port and the API port", DefaultText: "7400"},
		apiNameFlag(),
		&cli.BoolFlag{Name: "no-run", Usage: "only prepare the data dir", DisableDefaultText: true},
		logLevelFlag(), logFormatFlag(), stopTimeoutFlag(),
	}
}

func nodeOptionsFromFlags(c *cli.Context) (node.Options, error) {
	o := node.Options{
		Name: c.String("name"), Bind: c.String("bind"), Advertise: c.String("advertise"),
		Profile: c.String("profile"), Port: c.Int("port"),
	}
	var err error
	if o.Labels, err = labelsFromFlags(c); err != nil {
		return o, err
	}
	if o.CPU, err = parseCPU(c.String("cpu")); err != nil {
		return o, err
	}
	o.Memory, err = parseMemory(c.String("memory"))
	return o, err
}

// labelsFromFlags returns the labels given with --label, or nil if there are none.
func labelsFromFlags(c *cli.Context) (labels map[string]string, err error) {
	for _, l := range c.StringSlice("label") {
		key, value, ok := strings.Cut(l, "=")
		if !ok || key == "" {
			return nil, usagef("cannot use --label %q: write KEY=VALUE", l)
		}
		if labels == nil {
			labels = make(map[string]string)
		}
		if _, twice := labels[key]; twice {
			return nil, usagef("cannot use --label %q: %s has a value already", l, key)
		}
		labels[key] = value
	}
	return labels, nil
}

func (a *app) initNode(c *cli.Context) error {
	dir, o, err := parseNodeFlags(c)
	if err != nil {
		return err
	}
	was, _ := node.Load(dir)
	s, err := node.Init(dir, o)
	if err != nil {
		return err
	}
	token, err := node.Token(dir)
	if err != nil {
		return err
	}
	if file := c.String("token-file"); file != "" {
		if err := writeAtomically(file, []byte(token+"\n")); err != nil {
			return err
		}
	}
	switch {
	case s.ID != was.ID:
		fmt.Fprintf(c.App.Writer, "Cluster %s is prepared; %s holds its first node, %s.\n", s.ClusterID, dir, s.Name)
	case !reportAlreadyPrepared(c, dir, was, s):
		return a.runNodeUnlessNoRun(c, dir)
	}
	printJoinInstructions(c, dir, token, s)
	return a.runNodeUnlessNoRun(c, dir)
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

// parseNodeFlags validates the flags of init and join, and returns the data dir and the node's settings.
func parseNodeFlags(c *cli.Context) (dir string, o node.Options, err error) {
	if dir, err = dataDir(c); err != nil {
		return dir, o, err
	}
	if _, err = loggerFromFlags(c); err != nil {
		return dir, o, err
	}
	if _, err = stopTimeout(c); err != nil {
		return dir, o, err
	}
	o, err = nodeOptionsFromFlags(c)
	return dir, o, cmp.Or(err, checkAPINames(c))
}

// reportAlreadyPrepared prints that a data dir was already prepared, and reports whether the node's
// address has changed.
func reportAlreadyPrepared(c *cli.Context, dir string, before, after node.Settings) (addressChanged bool) {
	fmt.Fprintf(c.App.Writer, "%s is prepared already: node %s of cluster %s.\n", dir, after.Name, after.ClusterID)
	addressChanged = after.Bind != before.Bind || after.Advertise != before.Advertise || after.Port != before.Port
	if addressChanged {
		fmt.Fprintf(c.App.Writer, "It has another address now: %s.\n", joinAddress(c.Context, after))
	}
	return addressChanged
}

func (a *app) runNodeUnlessNoRun(c *cli.Context, dir string) error {
	if err := saveAPINames(c); err != nil {
		return err
	}
	if c.Bool("no-run") {
		_, enable := nodeStartCommands("/", dir)
		fmt.Fprintf(c.App.Writer, "Run it with:\n  %s\n", enable)
		return nil
	}
	execRunCommand(c, dir)
	return a.runInForeground(c)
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

func removeNode(c *cli.Context, cl *client.Client) error {
	name := c.Args().First()
	if name == "" {
		t, err := findTarget(c)
		if err != nil {
			return err
		}
		if t.data == "" {
			return usagef("NODE is missing: selfware-node leave NODE")
		}
		s, err := node.Load(t.data)
		if err != nil {
			return err
		}
		name = s.ID
	}
	d, err := previewEvacuation(c, cl, name)
	if err != nil {
		return err
	}
	if shouldPrompt(c) && d.node != "" {
		question := fmt.Sprintf("Node %s leaves the cluster for good (children that have to leave it: %d). It can come back only as a new node. Continue?", d.node, len(d.before))
		if err := askForConfirmation(c, question); err != nil {
			return err
		}
	}
	defer progress.Begin(c.Context, "node "+name+" to leave").End()
	done, err := cl.Leave(c.Context, name)
	if err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "%s\nIts data dir is no longer needed.\n", done.Message)
	if c.Bool("stolen") {
		if err := revokeStolenKeys(c, cl); err != nil {
			return err
		}
	}
	if len(d.stranded) > 0 {
		return fmt.Errorf("node %s has left, but these children run nowhere now: %s", d.node, shortList(d.stranded))
	}
	return nil
}
