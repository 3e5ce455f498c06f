package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/api/client"
)

// completeTime limits how long a shell waits for names of nodes and paths.
const completeTime = 2 * time.Second

// The scripts call the hidden command `complete` with the words before the cursor and the one
// under it. It prints one candidate per line, or ":files" for file names.
var completionScripts = map[string]string{
	"bash": `# bash completion: source <(selfware-node completion bash)
_selfware_node() {
    local line candidates=()
    # The word under the cursor, as bash parted it (at = and : too).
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

func completionCommand() *cli.Command {
	return &cli.Command{
		Name: "completion", Usage: "print a script that completes commands, flags, nodes and paths in a shell", Category: catOther,
		ArgsUsage: "bash|zsh|fish",
		Action: func(c *cli.Context) error {
			script, ok := completionScripts[c.Args().First()]
			if !ok {
				return usagef("cannot complete for %q: bash, zsh or fish", c.Args().First())
			}
			_, err := fmt.Fprint(c.App.Writer, script)
			return err
		},
	}
}

// completeCommand is called by the scripts with all words of the command line up to the cursor.
// The last one may be unfinished.
func completeCommand() *cli.Command {
	return &cli.Command{
		Name: "complete", Hidden: true, ArgsUsage: "[WORD...]",
		Action: func(c *cli.Context) error {
			words := c.Args().Slice()
			if len(words) == 0 {
				words = []string{""}
			}
			k := completer{app: c.App, ctx: c.Context}
			for _, line := range k.candidates(words[:len(words)-1], words[len(words)-1]) {
				fmt.Fprintln(c.App.Writer, line)
			}
			return nil
		},
	}
}

type completer struct {
	app  *cli.App
	ctx  context.Context
	cmd  *cli.Command
	data string // of --data and --api so far
	api  string
	args int    // positional arguments so far
	word string // the unfinished one
}

// candidates returns the words that can complete the unfinished one.
func (k *completer) candidates(before []string, current string) []string {
	k.word = current
	flag := k.read(before)
	var all []string
	switch {
	case flag != nil:
		all = k.values(flag)
	case strings.HasPrefix(current, "-"):
		all = k.flags()
	default:
		all = k.words()
	}
	var fit []string
	for _, w := range all {
		if strings.HasPrefix(w, current) || w == ":files" {
			fit = append(fit, w)
		}
	}
	return slices.Compact(fit)
}

// read finds the command, and the flag if its value comes next.
func (k *completer) read(words []string) (open cli.Flag) {
	a := arranger{app: k.app}
	for _, w := range words {
		switch {
		case open != nil:
			k.point(open, w)
			open = nil
		case strings.HasPrefix(w, "-") && w != "-":
			name, value, given := strings.Cut(strings.TrimLeft(w, "-"), "=")
			f, _ := a.find(name)
			if doc, ok := f.(cli.DocGenerationFlag); !ok || !doc.TakesValue() {
				continue
			}
			if open = f; given {
				k.point(f, value)
				open = nil
			}
		case len(a.below()) > 0:
			for _, c := range a.below() {
				if c.HasName(w) {
					a.chain = append(a.chain, c)
					break
				}
			}
		default:
			k.args++
		}
	}
	k.cmd = a.cmd()
	return open
}

// point remembers which node the words so far refer to.
func (k *completer) point(f cli.Flag, value string) {
	switch f.Names()[0] {
	case "data":
		k.data = cmp.Or(k.data, value)
	case "api":
		k.api = value
	}
}

func (k *completer) flags() []string {
	a := arranger{app: k.app}
	if k.cmd != nil {
		a.chain = []*cli.Command{k.cmd}
	}
	names := slices.DeleteFunc(a.flagNames(), func(n string) bool { return !strings.HasPrefix(n, "--") })
	slices.Sort(names)
	return names
}

// values returns the possible values of a flag.
func (k *completer) values(f cli.Flag) []string {
	switch f.Names()[0] {
	case "profile":
		return []string{"fast", "lan", "wan"}
	case "delays":
		return []string{"typical", "worst"}
	case "stream":
		return []string{"both", "stderr", "stdout"}
	case "log-level":
		return []string{"debug", "error", "info", "warn"}
	case "format":
		if k.cmd != nil && k.cmd.Name == "set" { // of notify
			return []string{"alertmanager", "json", "slack"}
		}
	case "log-format":
		return []string{"json", "text"}
	case "role":
		return []string{"admin", "operate", "view"}
	case "to", "node":
		return k.nodes()
	case "tree":
		return k.paths(false)
	case "data", "token-file", "word-file", "file", "faults", "log", "policy":
		return []string{":files"}
	}
	return nil
}

// words returns commands, or arguments according to the usage text of the command.
func (k *completer) words() []string {
	commands := k.app.Commands
	if k.cmd != nil {
		commands = k.cmd.Subcommands
	}
	if len(commands) > 0 {
		var names []string
		for _, c := range commands {
			if !c.Hidden {
				names = append(names, c.Name)
			}
		}
		slices.Sort(names)
		return names
	}
	kinds := strings.Fields(k.cmd.ArgsUsage)
	if len(kinds) == 0 || k.args >= len(kinds) && !strings.Contains(kinds[len(kinds)-1], "...") {
		return nil
	}
	switch kind := strings.Trim(kinds[min(k.args, len(kinds)-1)], "[]."); kind {
	case "NODE":
		return k.nodes()
	case "PATH":
		return k.short(k.paths(true))
	case "TREE":
		return k.paths(false)
	case "NAME":
		return k.grants()
	case "SECRET":
		return k.secrets()
	case "FILE", "TREE.yaml", "DIR", "OTHER-DIR":
		return []string{":files"}
	case "bash|zsh|fish":
		return strings.Split(kind, "|")
	}
	return nil
}

func (k *completer) status() api.Status { return known(k, (*client.Client).Status) }

func (k *completer) secrets() (names []string) {
	for _, s := range known(k, (*client.Client).Secrets) {
		names = append(names, s.Name)
	}
	return names
}

func (k *completer) grants() (names []string) {
	for _, g := range known(k, (*client.Client).Access).Grants {
		names = append(names, g.Name)
	}
	return names
}

// known is what a node answers; nothing if there is none.
func known[T any](k *completer, ask func(*client.Client, context.Context) (T, error)) (v T) {
	t, err := pointed(k.data, k.api)
	if err != nil {
		return v
	}
	cl, err := clientOf(t)
	if err != nil {
		return v
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(k.ctx, completeTime)
	defer cancel()
	v, _ = ask(cl.Stale(), ctx)
	return v
}

func (k *completer) nodes() (names []string) {
	for _, n := range k.status().Nodes {
		names = append(names, n.Name)
	}
	slices.Sort(names)
	return names
}

// short adds to paths the short names that begin like the unfinished word, if no path does and the
// command accepts them.
func (k *completer) short(paths []string) []string {
	begins := func(p string) bool { return strings.HasPrefix(p, k.word) }
	if k.cmd.Category != catLook || slices.ContainsFunc(paths, begins) {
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

// paths returns the trees and, if wanted, everything in them.
func (k *completer) paths(below bool) (paths []string) {
	for _, t := range k.status().Trees {
		paths = append(paths, t.Name)
		for _, ch := range t.Children {
			parts := strings.Split(ch.Path, "/")
			for n := 2; below && n <= len(parts); n++ {
				paths = append(paths, strings.Join(parts[:n], "/"))
			}
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}
