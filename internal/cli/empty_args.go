package cli

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/wire/emptyname"
)

// This file refuses empty arguments and values for all commands, so that a command can take "" to mean that none was given.

var (
	// pathArguments are the words in an ArgsUsage that stand for a tree or for something in it, and pathFlags take such a value.
	pathArguments = []string{"PATH", "TREE", "VOLUME", "SECRET"}
	pathFlags     = []string{"path", "logs", "tree", "into", "lose"}
	// textFlags take any text.
	textFlags = []string{"message", "why", "grep"}
)

// checkFlagNotEmpty refuses an empty value of a flag, unless that has a meaning of its own.
func (a *argParser) checkFlagNotEmpty(name, value string, isGlobal bool) error {
	if !isGlobal && a.currentCommand().AllowsEmptyFlags || slices.Contains(textFlags, name) {
		return nil
	}
	check := emptyname.CheckName
	if slices.Contains(pathFlags, name) {
		check = emptyname.CheckPath
	}
	if err := check("flag "+flagWithDashes(name), value); err != nil {
		return exit.Usagef("%v", err)
	}
	return nil
}

// checkArgsNotEmpty refuses an empty positional argument, except among the words for another program. The number of
// arguments must have been checked.
func (a *argParser) checkArgsNotEmpty() error {
	c := a.currentCommand()
	if c == nil || c.AllowsEmptyArgs {
		return nil
	}
	kinds := strings.Fields(c.ArgsUsage)
	for i, arg := range a.positional {
		kind := strings.Trim(kinds[min(i, len(kinds)-1)], "[].")
		if kind == "--" {
			break
		}
		if kind == "SECRET" {
			arg, _, _ = strings.Cut(arg, "=") // a file may follow
		}
		check := emptyname.CheckName
		if slices.Contains(pathArguments, firstAlternative(kind)) {
			check = emptyname.CheckPath
		}
		if err := check(kind, arg); err != nil {
			return exit.Usagef("%v\nUsage: %s", err, a.usageLine(c))
		}
	}
	return nil
}

// firstAlternative returns VOLUME for a placeholder such as VOLUME|BACKUP, and other placeholders unchanged.
func firstAlternative(placeholder string) string {
	first, _, _ := strings.Cut(placeholder, "|")
	return first
}
