package command

import (
	"slices"

	"github.com/urfave/cli/v2"
)

// Command declares a command or a subcommand.
type Command struct {
	Name    string
	Aliases []string
	// Usage says in one line what the command does.
	Usage string
	// ArgsUsage names the arguments, such as "PATH [FILE...]". The parser checks their number against it, and completion
	// chooses values by these placeholders.
	ArgsUsage   string
	Description string
	// Group is required for a visible command at the top level.
	Group Group
	// Examples is required for a visible command with an action. The most common use comes first.
	Examples []Example

	Flags []cli.Flag
	// Completions has the values of flags whose placeholder does not tell completion what to offer.
	Completions []Completion
	// FlagInsteadOfArgs names a flag that makes the required arguments optional.
	FlagInsteadOfArgs string
	// ArgsHint is advice for people who give too many arguments, because other tools take them.
	ArgsHint string

	Before      cli.BeforeFunc
	Action      cli.ActionFunc
	Subcommands []*Command

	// Hidden keeps the command out of help, completion and suggestions.
	Hidden bool
	// IsReadOnly means that the command never changes a cluster, so it does not announce which cluster it uses.
	IsReadOnly bool
	// IsList means that the command prints a list, so it also accepts the words list and ls.
	IsList bool
	// TakesShortNames makes completion offer short names, such as web for shop/web.
	TakesShortNames bool
	// AllowsEmptyFlags and AllowsEmptyArgs are for a command that gives "" a meaning. For other commands the parser refuses it.
	AllowsEmptyFlags, AllowsEmptyArgs bool
	// IsUnavailable means that this build lacks the command. Usage says why, and Action refuses whatever follows the name.
	IsUnavailable bool
}

// Example is a command line in help and in the reference page.
type Example struct {
	Args    string // what follows the name of the program
	Purpose string
}

// Completion says what a shell offers as the value of a flag: either fixed words, or the values for a placeholder such as FILE.
type Completion struct {
	Flag        string
	Words       []string
	Placeholder string
}

// Subcommand returns the subcommand with a name or an alias, or nil.
func (c *Command) Subcommand(name string) *Command {
	for _, sub := range c.Subcommands {
		if sub.Name == name || slices.Contains(sub.Aliases, name) {
			return sub
		}
	}
	return nil
}

// VisibleSubcommands returns the subcommands that are not hidden.
func (c *Command) VisibleSubcommands() []*Command {
	return slices.DeleteFunc(slices.Clone(c.Subcommands), func(sub *Command) bool { return sub.Hidden })
}

// SubcommandsInGroup returns the subcommands of one group, in their order.
func (c *Command) SubcommandsInGroup(group Group) []*Command {
	return slices.DeleteFunc(slices.Clone(c.Subcommands), func(sub *Command) bool { return sub.Group != group })
}

// VisibleFlags returns the flags that are not hidden.
func (c *Command) VisibleFlags() []cli.Flag { return (&cli.Command{Flags: c.Flags}).VisibleFlags() }

// runningKey is the key of the running command in the metadata of an app.
const runningKey = "running command"

// SetRunning records which command an app runs.
func SetRunning(app *cli.App, c *Command) { app.Metadata[runningKey] = c }

// Running returns the declaration of the command that an action belongs to, or the zero value if SetRunning was not called.
func Running(c *cli.Context) *Command {
	if running, ok := c.App.Metadata[runningKey].(*Command); ok {
		return running
	}
	return new(Command)
}
