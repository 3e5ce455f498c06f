package treefile

import (
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/internal/cli/console"
	"github.com/selfware/selfware/tree"
)

// WarnOfRoot tells a person which programs of a valid file would run as root on a node that runs as
// root, although nothing in the file says that they need to.
func WarnOfRoot(c *cli.Context, file string, t tree.Spec) {
	var root []string
	for child, p := range Programs(t) {
		if p.User == "" && p.Capabilities == nil && p.Container == nil {
			root = append(root, child)
		}
	}
	if len(root) > 0 && console.IsTerminal(os.Stderr) {
		fmt.Fprintf(c.App.ErrWriter, "%s: no `user` is set for %s, so the program runs as root if the node does. Set `user` to another account, or to root to silence this hint\n", file, console.ShortList(root))
	}
}

// PrintWarnings prints warnings about a tree file, if the command is one that checks or applies files.
// Empty warnings are skipped.
func PrintWarnings(c *cli.Context, file string, warnings []string) {
	if c.Bool("json") || !slices.Contains([]string{"validate", "plan", "apply"}, c.Command.Name) {
		return
	}
	for _, warning := range warnings {
		if warning != "" {
			fmt.Fprintf(c.App.ErrWriter, "%s: %s\n", file, warning)
		}
	}
}

// programWarnings returns a warning for each way in which the programs of a tree are less protected
// than their keys suggest.
func programWarnings(t tree.Spec) (warnings []string) {
	var rootWriters []string
	containers := make(map[string][]string) // paths of children, by the command that starts the container
	var commands []string
	for child, p := range Programs(t) {
		if command := containerCommand(p.Argv); command != "" && p.Container == nil {
			containers[command] = append(containers[command], child)
			commands = append(commands, command)
		}
		warnings = append(warnings, mountOptionWarnings(child, p)...)
		if p.Writes != nil && slices.Contains([]string{"", "root", "0"}, p.User) {
			rootWriters = append(rootWriters, child)
		}
	}
	slices.Sort(commands)
	for _, command := range slices.Compact(commands) {
		warnings = append(warnings, fmt.Sprintf("warning: %s: a container from `%s` outlives its child when the child is killed or its node fails, "+
			"so it can run twice and `exclusive` does not hold. Use `image` instead if that matters.", console.ShortList(containers[command]), command))
	}
	if len(rootWriters) > 0 {
		warnings = append(warnings, fmt.Sprintf("warning: %s: `writes` does not stop root from changing the mode, owner or times of any file. "+
			"Set `user` to an account other than root.", console.ShortList(rootWriters)))
	}
	return warnings
}

var (
	// commandWrappers are programs that run the command in their arguments.
	commandWrappers = strings.Fields("sh bash dash ash zsh env sudo doas nice ionice nohup setsid timeout flock exec stdbuf runuser su")
	// engineValueFlags are the flags with a value that can stand between docker or podman and its command.
	engineValueFlags = strings.Fields("-H --host -c --context --config -l --log-level --connection --url --root --runtime --cgroup-manager")
)

// containerCommand returns the command with which argv starts a container, such as "docker run", or ""
// if it starts none. It also looks behind wrappers such as sudo, and into the script of sh -c.
func containerCommand(argv []string) string {
	if len(argv) == 0 {
		return ""
	}
	if !slices.Contains(commandWrappers, path.Base(argv[0])) {
		return engineCommand(argv)
	}
	words := strings.FieldsFunc(strings.Join(argv[1:], " "), func(r rune) bool { return strings.ContainsRune(" \t\n;&|()'\"", r) })
	for i := range words {
		if command := engineCommand(words[i:]); command != "" {
			return command
		}
	}
	return ""
}

// engineCommand is containerCommand for a command line that begins with the container engine itself.
func engineCommand(words []string) string {
	engine := path.Base(words[0])
	switch engine {
	case "docker-compose", "podman-compose":
		return engine
	case "docker", "podman", "nerdctl":
	default:
		return ""
	}
	for i := 1; i < len(words); i++ {
		switch word := words[i]; {
		case word == "run" || word == "start" || word == "compose":
			return engine + " " + word
		case slices.Contains(engineValueFlags, word):
			i++
		case word != "container" && !strings.HasPrefix(word, "-"):
			return ""
		}
	}
	return ""
}
