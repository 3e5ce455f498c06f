package flags

import (
	"cmp"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/exit"
)

// JSON returns the flag --json.
func JSON() cli.Flag {
	return &cli.BoolFlag{Name: "json", Usage: "print JSON", DisableDefaultText: true}
}

// Stale returns the flag --stale.
func Stale() cli.Flag {
	return &cli.BoolFlag{Name: "stale", Usage: "do not ask the leader; use this node's copy of the state, which may be out of date", DisableDefaultText: true}
}

// Yes returns the flag --yes.
func Yes() cli.Flag {
	return &cli.BoolFlag{Name: "yes", Aliases: []string{"y"}, Usage: "do not ask for confirmation", DisableDefaultText: true}
}

// Wait returns the flag --wait.
func Wait(usage string) cli.Flag {
	return &cli.BoolFlag{Name: "wait", Usage: usage, DisableDefaultText: true}
}

// Timeout returns the flag --timeout, which limits --wait.
func Timeout() cli.Flag {
	return &cli.DurationFlag{Name: "timeout", Value: time.Minute, Usage: "with --wait, fail after this `DURATION`"}
}

// UpdateTimeout is Timeout for a command that calls await.Settled.
func UpdateTimeout() cli.Flag {
	return &cli.DurationFlag{
		Name: "timeout", Value: time.Minute, Usage: "with --wait, fail after this `DURATION`",
		DefaultText: "no limit during a rolling update, and otherwise at least 1m",
	}
}

// ChildrenTimeout is Timeout for a command that calls await.SendAndWait.
func ChildrenTimeout() cli.Flag {
	return &cli.DurationFlag{
		Name: "timeout", Value: time.Minute, Usage: "with --wait, fail after this `DURATION`",
		DefaultText: "when the next child takes 1m longer than its grace or start_timeout",
	}
}

// Follow returns the flag --follow.
func Follow(usage string) cli.Flag {
	return &cli.BoolFlag{Name: "follow", Aliases: []string{"f"}, Usage: usage, DisableDefaultText: true}
}

// Group returns the flag --group.
func Group() cli.Flag {
	return &cli.BoolFlag{Name: "group", Usage: "also restart the siblings that the supervisor's strategy would restart after a crash", DisableDefaultText: true}
}

// IfMatch returns the flag --if-match.
func IfMatch() cli.Flag {
	return &cli.StringFlag{
		Name: "if-match", Usage: "proceed only if the tree still has this `TAG`, which plan prints; the tag none means that the tree must not exist",
	}
}

// TokenFile returns the flag --token-file.
func TokenFile(usage string) cli.Flag { return &cli.StringFlag{Name: "token-file", Usage: usage} }

// ParseLabels returns the labels given with --label, or nil if there are none.
func ParseLabels(c *cli.Context) (labels map[string]string, err error) {
	for _, l := range c.StringSlice("label") {
		key, value, ok := strings.Cut(l, "=")
		if !ok || key == "" {
			return nil, exit.Usagef("cannot use --label %q: write KEY=VALUE", l)
		}
		if labels == nil {
			labels = make(map[string]string)
		}
		if _, twice := labels[key]; twice {
			return nil, exit.Usagef("cannot use --label %q: the label %s is given twice", l, key)
		}
		labels[key] = value
	}
	return labels, nil
}

// ChosenCluster returns the name or id of the login that the user has asked for, or "".
func ChosenCluster(c *cli.Context) string { return cmp.Or(c.String("cluster"), os.Getenv(EnvCluster)) }

// Refuse returns an error if one of the flags is given. why follows the name of the flag.
func Refuse(c *cli.Context, why string, names ...string) error {
	if i := slices.IndexFunc(names, c.IsSet); i >= 0 {
		return exit.Usagef("flag --%s %s", names[i], why)
	}
	return nil
}
