//go:build linux && !clientonly

package daemon

import (
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/internal/cli/dashboard"
	"github.com/selfware/selfware/internal/cli/datadir"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/cli/flags"
	"github.com/selfware/selfware/internal/cli/replay"
	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/cli/treefile"
	"github.com/selfware/selfware/internal/server/web"
)

// ReplayCommand returns the command replay.
func ReplayCommand() *command.Command {
	return &command.Command{
		Name: "replay", Usage: "review past decisions from the raft log of a stopped node, or compare them with other restart policies",
		ArgsUsage: "[DIR]",
		Group:     command.Troubleshoot,
		Description: "   DIR (or --data) is the data dir of a stopped node. It is only read. With --policy, the recorded events\n" +
			"   are replayed with the restart policies of another tree file, and the decisions that differ are marked.",
		Examples: []command.Example{
			{Args: "replay /var/lib/selfware --path shop/worker", Purpose: "Review the past decisions about one program, while the node is stopped"},
			{Args: "replay /var/lib/selfware --policy shop.yaml", Purpose: "See what other restart policies would have done"},
		},
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "log", Usage: "read this raft.db `FILE` instead of a data dir; its folders wal and snapshots must be next to it"},
			&cli.Uint64Flag{Name: "index", Usage: "show only log entry `N`", DefaultText: "all"},
			&cli.StringFlag{Name: "path", Usage: "show only the child or supervisor at `PATH`, and its children"},
			&cli.StringFlag{Name: "policy", Usage: "compare with the restart policies of the tree in this `FILE`"},
			dashboard.ServeFlag("the cluster as it was"),
			&cli.StringFlag{Name: "at", Usage: "with --serve: the `TIME` to show, such as 03:12 or 2029-03-25T03:12:40Z, or a log index (default: the end of the log)"},
			dashboard.ListenFlag(),
			flags.JSON(),
		},
		Action: replayLog,
	}
}

func replayLog(c *cli.Context) error {
	cfg, err := replayConfigFromFlags(c)
	if err != nil {
		return err
	}
	if err := dashboard.CheckServeFlags(c, "json", "policy", "index", "path"); err != nil {
		return err
	}
	if c.Bool("serve") {
		return serveReplay(c, cfg)
	}
	if file := c.String("policy"); file != "" {
		tree, _, err := treefile.Read(c, file)
		if err != nil {
			return err
		}
		cfg.Policy = &tree
	}
	r, err := replay.Read(cfg)
	if err != nil {
		return err
	}
	r.Lines = slices.DeleteFunc(r.Lines, func(l replay.Line) bool {
		path := c.String("path")
		return c.IsSet("index") && l.Index != c.Uint64("index") ||
			path != "" && l.Path != path && !strings.HasPrefix(l.Path, path+"/")
	})
	if c.Bool("json") {
		return console.PrintJSON(c, r)
	}
	show.Replay(c.App.Writer, r, console.Style())
	return nil
}

// replayConfigFromFlags chooses the log to read: from DIR or --log, or else from the data dir that other
// commands would use.
func replayConfigFromFlags(c *cli.Context) (cfg replay.Config, err error) {
	given := 0
	for _, text := range []string{c.Args().First(), c.String("log"), c.String("data")} {
		if text != "" {
			given++
		}
	}
	cfg = replay.Config{Dir: c.Args().First(), Log: c.String("log")}
	switch {
	case given > 1:
		return cfg, exit.Usagef("cannot use DIR, --log and --data at once: give only one of them")
	case cfg.Dir == "" && cfg.Log == "":
		cfg.Dir, err = datadir.Find(c)
	}
	return cfg, err
}

func serveReplay(c *cli.Context, cfg replay.Config) error {
	at, err := replay.ParsePoint(c.String("at"), time.Local)
	if err != nil {
		return exit.Usagef("cannot use --at %q: %v", c.String("at"), err)
	}
	m, now, err := replay.StateAt(cfg, at)
	if err != nil {
		return err
	}
	source := web.Offline{State: func() web.Moment { return web.Moment{Machine: m, Now: now, Label: "replayed"} }}
	who := web.Viewer{Rights: access.Rights{Role: access.Operate}, LooksOnly: "This is a replay of the past, so actions are not available."}
	return dashboard.ServePages(c, "The replayed cluster", web.New(source).For(who))
}
