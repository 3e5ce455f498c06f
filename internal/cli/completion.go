package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/cli/command"
	"github.com/selfware/selfware/internal/cli/connect"
	"github.com/selfware/selfware/internal/cli/exit"
	"github.com/selfware/selfware/internal/remote/logins"
	"github.com/selfware/selfware/internal/remote/ssh"
)

// completionTimeout limits how long a shell waits for the names of nodes and paths.
const completionTimeout = 2 * time.Second

// completionScripts has a script for each shell. A script calls the hidden command `complete` with the
// words before the cursor and the word under it. That command prints one candidate per line, or ":files"
// to have the shell complete file names.
var completionScripts = map[string]string{
	"bash": `# bash completion: source <(selfware-node completion bash)
_selfware_node() {
    local line candidates=()
    # The word under the cursor, as bash split it (also at = and :).
    local current="${COMP_WORDS[COMP_CWORD]}"
    while IFS= read -r line; do
        if [ "$line" = ":files" ]; then
            compopt -o filenames 2>/dev/null
            while IFS= read -r line; do candidates+=("$line"); done < <(compgen -f -- "$current")
        else
            candidates+=("$line")
        fi
    done < <("${COMP_WORDS[0]}" complete -- "${COMP_WORDS[@]:1:COMP_CWORD-1}" "$current" 2>/dev/null)
    COMPREPLY=("${candidates[@]}")
}
complete -F _selfware_node selfware-node
`,
	"zsh": `#compdef selfware-node
# zsh completion: source <(selfware-node completion zsh), after compinit; or as _selfware-node in a
# folder of $fpath
_selfware_node() {
    local line
    local -a candidates
    while IFS= read -r line; do
        if [[ "$line" == ":files" ]]; then
            _files
        else
            candidates+=("$line")
        fi
    done < <("${words[1]}" complete -- "${words[@]:1:$((CURRENT-2))}" "${words[CURRENT]}" 2>/dev/null)
    (( ${#candidates} )) && compadd -- "${candidates[@]}"
}
if [[ "${funcstack[1]}" == _selfware-node ]]; then
    _selfware_node
else
    compdef _selfware_node selfware-node
fi
`,
	"fish": `# fish completion: selfware-node completion fish | source
function __selfware_node
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    for line in ($words[1] complete -- $words[2..-1] "$current" 2>/dev/null)
        if test "$line" = ":files"
            __fish_complete_path "$current"
        else
            echo $line
        end
    end
end
complete -c selfware-node -f -a '(__selfware_node)'
`,
}

func completionCommand() *command.Command {
	return &command.Command{
		Name: "completion", Usage: "print a tab completion script for bash, zsh or fish",
		ArgsUsage: "bash|zsh|fish",
		Group:     command.Other,
		Examples:  []command.Example{{Args: "completion bash > /etc/bash_completion.d/selfware-node", Purpose: "Install tab completion for bash"}},
		Action: func(c *cli.Context) error {
			script, ok := completionScripts[c.Args().First()]
			if !ok {
				return exit.Usagef("cannot complete for %q: choose bash, zsh or fish", c.Args().First())
			}
			_, err := fmt.Fprint(c.App.Writer, script)
			return err
		},
	}
}

// completeCommand is the hidden command that the completion scripts call with all words up to the
// cursor. The last word may be unfinished.
func completeCommand(root *command.Command) *command.Command {
	return &command.Command{
		Name: "complete", Hidden: true, ArgsUsage: "[WORD...]", AllowsEmptyArgs: true,
		Action: func(c *cli.Context) error {
			words := c.Args().Slice()
			if len(words) == 0 {
				words = []string{""}
			}
			k := completer{root: root, ctx: c.Context}
			for _, line := range k.findCandidates(words[:len(words)-1], words[len(words)-1]) {
				fmt.Fprintln(c.App.Writer, line)
			}
			return nil
		},
	}
}

// completer finds the completions for one command line.
type completer struct {
	root    *command.Command
	ctx     context.Context
	cmd     *command.Command
	data    string // the values of --data, --api and --cluster so far
	api     string
	cluster string
	args    []string // the positional arguments so far
	// hasFileFlag is set after --file, with which TREE means only a whole tree.
	hasFileFlag bool
	word        string // the unfinished word
}

// findCandidates returns the possible completions of the unfinished word current.
func (k *completer) findCandidates(before []string, current string) []string {
	k.word = current
	flag := k.parseWords(before)
	var all []string
	switch {
	case flag != nil:
		all = k.flagValues(flag)
	case strings.HasPrefix(current, "-"):
		all = k.longFlagNames()
	default:
		all = k.commandsOrArgs()
	}
	var fit []string
	for _, w := range all {
		if strings.HasPrefix(w, current) || w == ":files" {
			fit = append(fit, w)
		}
	}
	return slices.Compact(fit)
}

// parseWords finds the command that the words name. If the last word is a flag that still needs its
// value, parseWords returns that flag.
func (k *completer) parseWords(words []string) (open cli.Flag) {
	a := argParser{root: k.root}
	for _, w := range words {
		switch {
		case open != nil:
			k.recordTargetFlag(open, w)
			open = nil
		case strings.HasPrefix(w, "-") && w != "-":
			name, value, given := strings.Cut(strings.TrimLeft(w, "-"), "=")
			f, _ := a.findFlag(name)
			k.hasFileFlag = k.hasFileFlag || name == "file"
			if doc, ok := f.(cli.DocGenerationFlag); !ok || !doc.TakesValue() {
				continue
			}
			open = f
			if given {
				k.recordTargetFlag(f, value)
				open = nil
			}
		case len(a.parentOfNextCommand().Subcommands) > 0:
			if c := a.parentOfNextCommand().Subcommand(w); c != nil {
				a.chain = append(a.chain, c)
			}
		default:
			k.args = append(k.args, w)
		}
	}
	k.cmd = a.currentCommand()
	return open
}

// recordTargetFlag remembers the value of --data, --api or --cluster, so that completion asks the right node.
func (k *completer) recordTargetFlag(f cli.Flag, value string) {
	switch f.Names()[0] {
	case "data":
		k.data = cmp.Or(k.data, value)
	case "api":
		k.api = value
	case "cluster":
		k.cluster = value
	}
}

func (k *completer) longFlagNames() []string {
	a := argParser{root: k.root}
	if k.cmd != nil {
		a.chain = []*command.Command{k.cmd}
	}
	names := slices.DeleteFunc(a.visibleFlagNames(), func(n string) bool { return !strings.HasPrefix(n, "--") })
	slices.Sort(names)
	return names
}

// flagValues returns the possible values of a flag.
func (k *completer) flagValues(f cli.Flag) []string {
	for _, declared := range cmp.Or(k.cmd, k.root).Completions {
		if declared.Flag == f.Names()[0] {
			return append(slices.Sorted(slices.Values(declared.Words)), k.valuesOfKind(declared.Placeholder)...)
		}
	}
	usage := ""
	if doc, ok := f.(cli.DocGenerationFlag); ok {
		usage = doc.GetUsage()
	}
	_, placeholder, _ := strings.Cut(usage, "`")
	placeholder, _, _ = strings.Cut(placeholder, "`")
	switch f.Names()[0] { // flags that several commands have
	case "cluster":
		return logins.Labels()
	case "profile":
		if _, isOfCompose := f.(*cli.StringSliceFlag); !isOfCompose {
			return []string{"cloud", "fast", "lan", "patient", "wan"}
		}
	case "log-level":
		return []string{"debug", "error", "info", "warn"}
	case "log-format":
		return []string{"json", "text"}
	case "from":
		if placeholder == "PATH" { // of this machine
			return []string{":files"}
		}
	}
	if placeholder == "NAME" { // the name of something new, and not of a grant
		return nil
	}
	return k.valuesOfKind(placeholder)
}

// commandsOrArgs returns the subcommands that can come next, or else the values that fit the next
// argument in the command's ArgsUsage.
func (k *completer) commandsOrArgs() []string {
	if parent := cmp.Or(k.cmd, k.root); len(parent.Subcommands) > 0 {
		names := subcommandNames(parent)
		slices.Sort(names)
		return names
	}
	kinds := strings.Fields(k.cmd.ArgsUsage)
	if len(kinds) == 0 || len(k.args) >= len(kinds) && !strings.Contains(kinds[len(kinds)-1], "...") {
		return nil
	}
	kind := strings.Trim(kinds[min(len(k.args), len(kinds)-1)], "[].")
	if kind == "TREE" && k.cmd.TakesShortNames && !k.hasFileFlag {
		kind = "PATH"
	}
	if kind == "NAME" && kinds[0] == "PATH" { // the name of an instance
		return nil
	}
	return k.valuesOfKind(kind)
}

// valuesOfKind returns the values for a placeholder in the help of a command, such as NODE.
func (k *completer) valuesOfKind(kind string) []string {
	switch firstAlternative(kind) {
	case "FROM", "TO":
		return k.revisionNumbers()
	case "NODE":
		return k.nodeNames()
	case "PATH":
		return k.addShortNames(k.treePaths(true))
	case "TREE":
		return k.treePaths(false)
	case "NAME":
		return k.grantNames()
	case "VOLUME":
		return k.volumeNames()
	case "SECRET":
		return k.secretNames()
	case "FILE", "TREE.yaml", "DIR", "OTHER-DIR":
		return []string{":files"}
	case "bash":
		return strings.Split(kind, "|")
	}
	return nil
}

func (k *completer) fetchStatus() apitype.Status { return fetchOrZero(k, (*client.Client).Status) }

// revisionNumbers returns the revisions of the tree that the first argument names, the newest first.
func (k *completer) revisionNumbers() (numbers []string) {
	if len(k.args) == 0 {
		return nil
	}
	fetch := func(cl *client.Client, ctx context.Context) ([]apitype.FileVersion, error) {
		return cl.Versions(ctx, k.args[0])
	}
	for _, v := range fetchOrZero(k, fetch) {
		numbers = append(numbers, strconv.Itoa(v.Number))
	}
	return numbers
}

func (k *completer) secretNames() (names []string) {
	for _, s := range fetchOrZero(k, (*client.Client).Secrets) {
		names = append(names, s.Name)
	}
	return names
}

func (k *completer) volumeNames() (names []string) {
	for _, v := range fetchOrZero(k, (*client.Client).Volumes) {
		names = append(names, v.Name)
	}
	return names
}

func (k *completer) grantNames() (names []string) {
	for _, g := range fetchOrZero(k, (*client.Client).Access).Grants {
		names = append(names, g.Name)
	}
	return names
}

// fetchOrZero sends one request to the node that the command line names. It returns the zero value on
// any error.
func fetchOrZero[T any](k *completer, fetch func(*client.Client, context.Context) (T, error)) (v T) {
	t, err := connect.ResolveTarget(k.data, k.api, k.cluster)
	if err != nil {
		return v
	}
	cl, err := connect.NewClient(t)
	if err != nil {
		return v
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(ssh.WithoutPrompts(k.ctx), completionTimeout)
	defer cancel()
	v, _ = fetch(cl.Stale(), ctx)
	return v
}

func (k *completer) nodeNames() (names []string) {
	for _, n := range k.fetchStatus().Nodes {
		names = append(names, n.Name)
	}
	slices.Sort(names)
	return names
}

// addShortNames adds the unambiguous short names that begin with the unfinished word. It returns paths
// unchanged if a full path begins with the word, or if the command does not accept short names.
func (k *completer) addShortNames(paths []string) []string {
	begins := func(p string) bool { return strings.HasPrefix(p, k.word) }
	if !k.cmd.TakesShortNames || slices.ContainsFunc(paths, begins) {
		return paths
	}
	uses := make(map[string]int)
	for _, p := range paths {
		for _, rest, more := strings.Cut(p, "/"); more; _, rest, more = strings.Cut(rest, "/") {
			uses[rest]++
		}
	}
	for name, n := range uses {
		if n == 1 && begins(name) {
			paths = append(paths, name)
		}
	}
	slices.Sort(paths)
	return paths
}

// treePaths returns the names of all trees and, with includeChildren, all paths in them.
func (k *completer) treePaths(includeChildren bool) (paths []string) {
	for _, t := range k.fetchStatus().Trees {
		paths = append(paths, t.Name)
		for _, ch := range t.Children {
			parts := strings.Split(ch.Path, "/")
			for n := 2; includeChildren && n <= len(parts); n++ {
				paths = append(paths, strings.Join(parts[:n], "/"))
			}
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}
