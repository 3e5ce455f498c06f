package cli

import (
	"strings"
	"time"

	"github.com/urfave/cli/v2"
)

func jsonFlag() cli.Flag {
	return &cli.BoolFlag{Name: "json", Usage: "print JSON", DisableDefaultText: true}
}

func staleFlag() cli.Flag {
	return &cli.BoolFlag{Name: "stale", Usage: "do not ask the leader; use this node's copy of the state, which may be out of date", DisableDefaultText: true}
}

func yesFlag() cli.Flag {
	return &cli.BoolFlag{Name: "yes", Aliases: []string{"y"}, Usage: "do not ask for confirmation", DisableDefaultText: true}
}

func waitFlag(usage string) cli.Flag {
	return &cli.BoolFlag{Name: "wait", Usage: usage, DisableDefaultText: true}
}

func timeoutFlag() cli.Flag {
	return &cli.DurationFlag{Name: "timeout", Value: time.Minute, Usage: "with --wait, fail after this `DURATION`"}
}

// updateTimeoutFlag is timeoutFlag for a command that calls waitUntilSettled.
func updateTimeoutFlag() cli.Flag {
	return &cli.DurationFlag{
		Name: "timeout", Value: time.Minute, Usage: "with --wait, fail after this `DURATION`",
		DefaultText: "no limit during a rolling update, and otherwise at least 1m",
	}
}

// childrenTimeoutFlag is timeoutFlag for a command that calls sendAndWait.
func childrenTimeoutFlag() cli.Flag {
	return &cli.DurationFlag{
		Name: "timeout", Value: time.Minute, Usage: "with --wait, fail after this `DURATION`",
		DefaultText: "when the next child takes 1m longer than its grace or start_timeout",
	}
}

func followFlag(usage string) cli.Flag {
	return &cli.BoolFlag{Name: "follow", Aliases: []string{"f"}, Usage: usage, DisableDefaultText: true}
}

func groupFlag() cli.Flag {
	return &cli.BoolFlag{Name: "group", Usage: "also restart the siblings that the supervisor's strategy would restart after a crash", DisableDefaultText: true}
}

func ifMatchFlag() cli.Flag {
	return &cli.StringFlag{
		Name: "if-match", Usage: "proceed only if the tree still has this `TAG`, which plan prints; the tag none means that the tree must not exist",
	}
}

func tokenFileFlag(usage string) cli.Flag { return &cli.StringFlag{Name: "token-file", Usage: usage} }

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
			return nil, usagef("cannot use --label %q: the label %s is given twice", l, key)
		}
		labels[key] = value
	}
	return labels, nil
}
