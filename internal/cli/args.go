package cli

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/exit"
)

// commandLine is a command line that the parser has accepted.
type commandLine struct {
	args  []string           // in the order that the flag package needs
	chain []*command.Command // the command and its parents, outermost first, without the root
}

// parseCommandLine reorders a command line so that the flag package accepts all of it. That package stops at
// the first positional argument and would treat all later flags as arguments. After the reordering, a
// command's flags may stand anywhere after the command, and global flags anywhere at all; "--" ends the
// flags. Unknown, duplicate, missing, empty and excess words are refused here, with a suggestion if possible.
func parseCommandLine(root *command.Command, args []string) (commandLine, error) {
	a := argParser{root: root, seenFlags: make(map[string]bool)}
	for a.rest = args[1:]; len(a.rest) > 0; {
		word := a.rest[0]
		a.rest = a.rest[1:]
		var err error
		switch {
		case a.flagsEnded || !strings.HasPrefix(word, "-") || word == "-":
			err = a.parseCommandOrArg(word)
		case word == "--":
			a.flagsEnded = true
		default:
			err = a.parseFlag(word)
		}
		if err != nil {
			return commandLine{}, err
		}
	}
	if err := a.passGlobalFlagsToCommand(); err != nil {
		return commandLine{}, err
	}
	if err := a.checkArgCount(); err != nil {
		return commandLine{}, err
	}
	if err := a.checkArgsNotEmpty(); err != nil {
		return commandLine{}, err
	}
	out := slices.Concat([]string{args[0]}, a.globalFlags, a.path, a.commandFlags)
	if a.currentCommand() == nil {
		return commandLine{args: out}, nil
	}
	return commandLine{args: slices.Concat(out, []string{"--"}, a.positional), chain: a.chain}, nil
}

// argParser sorts the words of a command line into commands, flags and positional arguments.
type argParser struct {
	root       *command.Command
	rest       []string
	flagsEnded bool // "--" was read
	help       bool
	listed     bool // a redundant list or ls was read, so no subcommand can follow

	chain        []*command.Command // the command and its parents, outermost first
	path         []string           // the names of the commands in chain
	globalFlags  []string           // global flags
	commandFlags []string           // flags of the command
	positional   []string           // positional arguments
	seenFlags    map[string]bool
}

func (a *argParser) currentCommand() *command.Command {
	if len(a.chain) == 0 {
		return nil
	}
	return a.chain[len(a.chain)-1]
}

// parentOfNextCommand returns the command whose subcommands the next word can name. If it has none, the next word is a
// positional argument.
func (a *argParser) parentOfNextCommand() *command.Command { return cmp.Or(a.currentCommand(), a.root) }

func (a *argParser) fullCommandName() string {
	return strings.Join(append([]string{a.root.Name}, a.path...), " ")
}

func (a *argParser) parseCommandOrArg(word string) error {
	if !a.listed && len(a.positional) == 0 && isRedundantListWord(a.currentCommand(), word) {
		a.listed = true
		return nil
	}
	parent := a.parentOfNextCommand()
	if len(parent.Subcommands) == 0 || a.listed {
		a.positional = append(a.positional, word)
		a.flagsEnded = a.flagsEnded || a.hasReachedProgram()
		return nil
	}
	if word == "help" && len(a.chain) == 0 {
		a.setHelp()
		return nil
	}
	c := parent.Subcommand(word)
	if c == nil {
		var names []string
		for _, sub := range parent.VisibleSubcommands() {
			names = append(append(names, sub.Name), sub.Aliases...)
		}
		return a.unknownWordError("command", word, names)
	}
	a.chain, a.path = append(a.chain, c), append(a.path, c.Name)
	if c.IsUnavailable { // it is refused whatever follows
		a.rest = nil
	}
	return nil
}

// hasReachedProgram reports whether the arguments include the first word after "--" in the command's ArgsUsage.
// That word names another program, and later flags belong to that program even if the user has left "--" out.
func (a *argParser) hasReachedProgram() bool {
	before := slices.Index(strings.Fields(a.currentCommand().ArgsUsage), "--")
	return before >= 0 && len(a.positional) > before
}

// unknownWordError refuses an unknown command or flag. It says what to use instead if the word is known
// from other tools, or is a misspelling of one of the names.
func (a *argParser) unknownWordError(kind, word string, names []string) error {
	shown := word
	if kind == "command" {
		shown = strconv.Quote(strings.Join(append(slices.Clone(a.path), word), " "))
	}
	if (word == "-o" || word == "--output") && slices.Contains(names, "--json") {
		return exit.Usagef("unknown flag %s\nFor JSON output, use --json.", word)
	}
	if advice := findHint(a.path, word, a.rest); advice != "" {
		return exit.Usagef("unknown %s %s\n%s", kind, shown, advice)
	}
	return exit.Usagef("unknown %s %s%s\nRun `%s --help` to list all %[1]ss.", kind, shown, suggestName(word, names), a.fullCommandName())
}

func (a *argParser) setHelp() { a.help = true }

// parseFlag reads one flag, and its value if the flag takes one.
func (a *argParser) parseFlag(word string) error {
	name, value, hasValue := strings.Cut(strings.TrimLeft(word, "-"), "=")
	if name == "help" || name == "h" {
		a.setHelp()
		return nil
	}
	f, global := a.findFlag(name)
	if f == nil {
		return a.unknownWordError("flag", flagWithDashes(name), a.visibleFlagNames())
	}
	name = f.Names()[0]
	_, many := f.(*cli.StringSliceFlag)
	if a.seenFlags[name] && !many {
		return exit.Usagef("flag %s is given twice", flagWithDashes(name))
	}
	a.seenFlags[name] = true
	if doc, ok := f.(cli.DocGenerationFlag); ok && doc.TakesValue() && !hasValue {
		if len(a.rest) == 0 {
			return exit.Usagef("flag %s needs a value", flagWithDashes(name))
		}
		value, hasValue, a.rest = a.rest[0], true, a.rest[1:]
		if strings.HasPrefix(value, "-") && value != "-" {
			return exit.Usagef("flag %s needs a value; if the value begins with a dash, write %s=%s", flagWithDashes(name), flagWithDashes(name), value)
		}
	}
	text := "--" + name
	if hasValue {
		if err := a.checkFlagNotEmpty(name, value, global); err != nil {
			return err
		}
		text += "=" + value
	}
	if global {
		a.globalFlags = append(a.globalFlags, text)
	} else {
		a.commandFlags = append(a.commandFlags, text)
	}
	return nil
}

// findFlag looks for a flag among those of the command, and then among the global flags.
func (a *argParser) findFlag(name string) (f cli.Flag, global bool) {
	if c := a.currentCommand(); c != nil {
		if own := findFlagIn(c.Flags, name); own != nil {
			return own, false
		}
	}
	f = findFlagIn(a.root.Flags, name)
	return f, f != nil
}

// findFlagIn returns the flag with a name or an alias, or nil.
func findFlagIn(flags []cli.Flag, name string) cli.Flag {
	for _, f := range flags {
		if slices.Contains(f.Names(), name) {
			return f
		}
	}
	return nil
}

// passGlobalFlagsToCommand handles the global flags that stand before a command which has its own flag of that
// name. The command reads only its own flag, so they become flags of the command. If the command's flag may be
// repeated, the value before the command must agree with the first value after it.
func (a *argParser) passGlobalFlagsToCommand() error {
	var remaining []string
	for _, text := range a.globalFlags {
		flag, _, _ := strings.Cut(text, "=")
		_, global := a.findFlag(strings.TrimPrefix(flag, "--"))
		first := slices.IndexFunc(a.commandFlags, func(own string) bool { return strings.HasPrefix(own, flag+"=") })
		switch {
		case global:
			remaining = append(remaining, text)
		case first < 0:
			a.commandFlags = slices.Insert(a.commandFlags, 0, text)
		case a.commandFlags[first] != text:
			return exit.Usagef("flag %s is given before and after the command, with different values; give all of them after %s", flag, a.fullCommandName())
		}
	}
	a.globalFlags = remaining
	return nil
}

func (a *argParser) visibleFlagNames() []string {
	flags := a.root.VisibleFlags()
	if c := a.currentCommand(); c != nil {
		flags = append(flags, c.VisibleFlags()...)
	}
	var names []string
	for _, f := range flags {
		for _, n := range f.Names() {
			names = append(names, flagWithDashes(n))
		}
	}
	return append(names, "--help")
}

// checkArgCount checks the number of positional arguments against the command's ArgsUsage. If help was
// requested, it passes --help on instead.
func (a *argParser) checkArgCount() error {
	c := a.currentCommand()
	switch {
	case a.help && c == nil:
		a.globalFlags = append(a.globalFlags, "--help")
		return nil
	case a.help:
		a.commandFlags, a.positional = []string{"--help"}, nil
		return nil
	case c == nil:
		return nil
	case len(c.Subcommands) > 0 && c.Action == nil:
		return exit.Usagef("%s needs a command: %s\nRun `%[1]s --help` to see what they do.", a.fullCommandName(), strings.Join(subcommandNames(c), ", "))
	}
	least, most := 0, 0
	var missing string
	for w := range strings.FieldsSeq(strings.Replace(c.ArgsUsage, " -- ", " ", 1)) {
		if strings.HasSuffix(strings.TrimSuffix(w, "]"), "...") {
			most = 1 << 20
		}
		most++
		if !strings.HasPrefix(w, "[") && !strings.HasSuffix(w, "]") {
			least++
			if least == len(a.positional)+1 {
				missing = w
			}
		}
	}
	switch n := len(a.positional); {
	case n < least && !a.seenFlags[c.FlagInsteadOfArgs]:
		return exit.Usagef("%s is missing: %s", strings.TrimSuffix(missing, "..."), a.usageLine(c))
	case n > most:
		return exit.Usagef("unexpected argument %q: %s\n%s", a.positional[most], a.usageLine(c), c.ArgsHint)
	}
	return nil
}

func (a *argParser) usageLine(c *command.Command) string {
	return strings.TrimSpace(a.fullCommandName() + " " + c.ArgsUsage)
}

func subcommandNames(c *command.Command) (names []string) {
	for _, sub := range c.VisibleSubcommands() {
		names = append(names, sub.Name)
	}
	return names
}

func flagWithDashes(name string) string {
	if len(name) == 1 {
		return "-" + name
	}
	return "--" + name
}
