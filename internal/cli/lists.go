package cli

import (
	"errors"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/flags"
)

// This file makes every command that prints a list accept the words list and ls.

// takesTreeName reports whether the argument of a command may be a tree, which may have the name list or ls.
func takesTreeName(c *command.Command) bool {
	return c.ArgsUsage == "[TREE]" || c.ArgsUsage == "[PATH]"
}

// isRedundantListWord reports whether word only says what a command does anyway. c may be nil.
func isRedundantListWord(c *command.Command, word string) bool {
	return c != nil && c.IsList && !takesTreeName(c) && flags.IsListWord(word)
}

// acceptListWords makes ls an alias of each subcommand list. It also makes a list that takes the name of a tree run again
// without its argument, if that is a list word and names nothing.
func acceptListWords(commands []*command.Command) {
	for _, cmd := range commands {
		if cmd.Name == "list" {
			cmd.Aliases = append(cmd.Aliases, "ls")
		}
		acceptListWords(cmd.Subcommands)
		action := cmd.Action
		if !cmd.IsList || !takesTreeName(cmd) {
			continue
		}
		cmd.Action = func(c *cli.Context) error {
			err := action(c)
			if flags.IsListWord(c.Args().First()) && !c.Bool("file") && errors.As(err, new(connect.NotFoundError)) {
				return childpath.RunWithArguments(c, action, nil)
			}
			return err
		}
	}
}
