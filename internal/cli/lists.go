package cli

import (
	"errors"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/childpath"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/flags"
)

// This file makes every command that prints a list accept the words list and ls.

// listingCommands print a list without a further word, and take no argument.
var listingCommands = []string{"nodes", "volumes", "urls"}

// listingCommandsWithArgument print a list without an argument. Their argument may be a tree with the name list or ls.
var listingCommandsWithArgument = []string{"tree", "ports"}

// isRedundantListWord reports whether word only says what the command at path does anyway.
func isRedundantListWord(path []string, word string) bool {
	command := strings.Join(path, " ")
	return flags.IsListWord(word) && (slices.Contains(listingCommands, command) || command == "volumes backups") // a volume's name has a slash
}

// acceptListWords makes ls an alias of each subcommand list. It also makes listingCommandsWithArgument run again without
// their argument, if that is a list word and names nothing.
func acceptListWords(commands []*cli.Command) {
	for _, cmd := range commands {
		for _, sub := range cmd.Subcommands {
			if sub.Name == "list" {
				sub.Aliases = append(sub.Aliases, "ls")
			}
		}
		action := cmd.Action
		if !slices.Contains(listingCommandsWithArgument, cmd.Name) {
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
