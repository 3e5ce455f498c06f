package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/command"
)

// forEachCommand visits all visible commands, including those that have subcommands.
func forEachCommand(parent string, commands []*command.Command, visit func(path string, c *command.Command)) {
	for _, c := range commands {
		if c.Hidden {
			continue
		}
		path := strings.TrimSpace(parent + " " + c.Name)
		visit(path, c)
		forEachCommand(path, c.Subcommands, visit)
	}
}

// runWithoutActions parses a command line as the program does, and returns the output and the path of
// the command that would have run.
func runWithoutActions(words []string) (out, ran string, err error) {
	root := newRoot(nil)
	forEachCommand("", root.Subcommands, func(path string, c *command.Command) {
		c.Before, c.Action = nil, func(*cli.Context) error { ran = path; return nil }
	})
	line, err := parseCommandLine(root, words)
	if err != nil {
		return "", "", err
	}
	var text strings.Builder
	app := newApp(root, line, sourceVersion)
	app.Writer = &text
	err = app.Run(line.args)
	return text.String(), ran, err
}

func helpOf(t *testing.T, path string) string {
	t.Helper()
	out, _, err := runWithoutActions(strings.Fields(programName + " " + path + " --help"))
	if err != nil {
		t.Fatalf("%s --help: %v", path, err)
	}
	return out
}

func TestEveryCommandIsInOneGroup(t *testing.T) {
	for _, c := range newRoot(nil).Subcommands {
		if slices.Contains(command.Groups, c.Group) == c.Hidden {
			t.Errorf("%s has the group %q: each visible command needs one, and no hidden command may have one", c.Name, c.Group)
		}
	}
}

func TestHelpBeginsWithEverydayCommands(t *testing.T) {
	lines := strings.SplitAfter(helpOf(t, ""), "\n")
	firstScreen := strings.Join(lines[:24], "")
	for _, want := range []string{"Everyday commands:\n   apply ", "\n   logs ", "Example:\n   selfware-node apply ", "selfware-node logs "} {
		if !strings.Contains(firstScreen, want) {
			t.Errorf("%q is missing in\n%s", want, firstScreen)
		}
	}
}

func TestHelpIsShortAndNamesEveryCommand(t *testing.T) {
	text := helpOf(t, "")
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if len(lines) > 50 || slices.ContainsFunc(lines, func(line string) bool { return len(line) > 100 }) {
		t.Errorf("the help does not fit in 50 lines of 100 columns:\n%s", text)
	}
	for _, c := range newRoot(nil).VisibleSubcommands() {
		isDescribed := strings.Contains(text, "\n   "+c.Name+"  ")
		isListed := regexp.MustCompile(`[ ,] ` + c.Name + `[,\n]`).MatchString(text)
		if !isDescribed && (!isListed || slices.Contains([]string{"dev", "init", "join", "nodes"}, c.Name)) {
			t.Errorf("%s or its description is missing in:\n%s", c.Name, text)
		}
	}
}

func TestHelpNamesTheFlagForLogins(t *testing.T) {
	if text := helpOf(t, "apply"); !strings.Contains(text, "--cluster NAME") {
		t.Errorf("--cluster is missing in:\n%s", text)
	}
}

func TestEveryCommandHasAnExample(t *testing.T) {
	forEachCommand("", newRoot(nil).Subcommands, func(path string, c *command.Command) {
		_, examples, _ := strings.Cut(helpOf(t, path), "\nExamples:\n   # ")
		if !strings.Contains(examples, "\n   "+programName+" "+path) {
			t.Errorf("the help of %s has no example: add one to its declaration", path)
		}
	})
}

func TestExamplesParse(t *testing.T) {
	check := func(path string, e command.Example) {
		_, ran, err := runWithoutActions(splitCommands(exampleLine(e))[0])
		if err != nil || ran != path || e.Purpose == "" {
			t.Errorf("%s (%q) runs %q, want %q: %v", exampleLine(e), e.Purpose, ran, path, err)
		}
	}
	for _, e := range newRoot(nil).Examples {
		check(strings.Fields(e.Args)[0], e)
	}
	forEachCommand("", newRoot(nil).Subcommands, func(path string, c *command.Command) {
		for _, e := range c.Examples {
			check(path, e)
		}
	})
}

// TestHints: each command line in the table is refused with its advice. TestAdviceCanBeTyped checks the
// commands in the advice.
func TestHints(t *testing.T) {
	for _, h := range hints {
		for typed := range strings.SplitSeq(h.typed, ", ") {
			_, err := reorderArgs(newRoot(nil), strings.Fields(programName+" "+typed+" shop"))
			checkUsage(t, err, "\n"+h.advice)
		}
	}
	_, err := reorderArgs(newRoot(nil), []string{programName, "run", "shop"})
	checkUsage(t, err, "\nThis command runs a node.")
}

func TestDeclarationsNameTheirOwnFlags(t *testing.T) {
	forEachCommand("", newRoot(nil).Subcommands, func(path string, c *command.Command) {
		names := strings.Fields(c.FlagInsteadOfArgs)
		for _, completion := range c.Completions {
			names = append(names, completion.Flag)
		}
		for _, name := range names {
			if f := findFlagIn(c.Flags, name); f == nil || f.Names()[0] != name {
				t.Errorf("%s has no flag whose first name is %s", path, name)
			}
		}
	})
}

// TestFlagNamesAreConsistent: --timeout limits how long a command waits, --wait is a switch, and --since
// takes a time. Other spellings must be hidden.
func TestFlagNamesAreConsistent(t *testing.T) {
	forEachCommand("", newRoot(nil).Subcommands, func(path string, c *command.Command) {
		visible := make(map[string]cli.Flag)
		for _, f := range c.VisibleFlags() {
			for _, name := range f.Names() {
				visible[name] = f
			}
		}
		for name, f := range visible {
			_, isDuration := f.(*cli.DurationFlag)
			_, isSwitch := f.(*cli.BoolFlag)
			switch {
			case name == "timeout" && (!isDuration || !strings.HasPrefix(f.String(), "--timeout DURATION")):
				t.Errorf("%s: --timeout must take a DURATION", path)
			case name == "wait" && (!isSwitch || visible["timeout"] == nil):
				t.Errorf("%s: --wait must be a switch, with a --timeout beside it", path)
			case name == "since" && !strings.HasPrefix(f.String(), "--since TIME"):
				t.Errorf("%s: --since must take a TIME", path)
			case slices.Contains([]string{"deadline", "max-wait", "wait-for", "wait-timeout"}, name):
				t.Errorf("%s: --%s must be called --timeout", path, name)
			}
		}
	})
}

// TestHiddenFlagsStayHidden: old spellings are accepted, but help, completion and suggestions omit them.
func TestHiddenFlagsStayHidden(t *testing.T) {
	root := newRoot(nil)
	forEachCommand("", root.Subcommands, func(path string, c *command.Command) {
		for _, f := range c.Flags {
			if slices.Contains(c.VisibleFlags(), f) {
				continue
			}
			name := flagWithDashes(f.Names()[0])
			k := completer{root: root, ctx: t.Context()}
			if slices.Contains(k.findCandidates(strings.Fields(path), "--"), name) {
				t.Errorf("%s: completion offers %s", path, name)
			}
			if slices.Contains(strings.Fields(helpOf(t, path)), name) {
				t.Errorf("%s: help mentions %s", path, name)
			}
			_, err := reorderArgs(root, strings.Fields(programName+" "+path+" "+name+"x"))
			if err == nil || strings.Contains(err.Error(), "mean "+name+"?") {
				t.Errorf("%s %sx: %v", path, name, err)
			}
		}
	})
}
