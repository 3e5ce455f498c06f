package spec

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
)

// Maximum lengths of the lists env_file and env_inherit.
const (
	maxEnvFiles  = 32
	maxInherited = 256
)

// envFileEntry returns the key env_file. It sets two fields, EnvFile and MoreEnvFiles, so that a program
// with a single file is stored in the format of level 0.
func envFileEntry() entry[draft] {
	files := checkedListKind("a file or a list of files", maxEnvFiles, nil)
	schema := map[string]any{"type": []any{"string", "number", "boolean", "array"}, "items": textKind().schema}
	return bind(entry[draft]{name: "env_file", workerOnly: true, restarts: true, field: "Program.EnvFile", examples: []any{"api.env", []any{"api.env", "-local.env"}},
		doc: "File with a line NAME=value for each environment variable, or a list of files, of which later ones override earlier ones (docs/guides/programs.md). " +
			"They are read on the node at each start. A relative path starts at `dir`. With `-` before its path, a file may be missing."},
		kind[[]string]{schema: schema, read: files.read, write: func(list []string) string {
			if len(list) == 1 {
				return quoteYAML(list[0])
			}
			return formatList(list)
		}}, nil, func(d *draft) *[]string { return &d.envFiles })
}

// setEnvFiles is the reverse of tree.Program.EnvFiles.
func setEnvFiles(p *tree.Program, files []string) {
	p.EnvFile, p.MoreEnvFiles = "", nil
	if len(files) > 0 {
		p.EnvFile, p.MoreEnvFiles = files[0], slices.Concat(files[1:])
	}
}

func envInheritEntry() entry[draft] {
	return bind(entry[draft]{name: "env_inherit", workerOnly: true, restarts: true, field: "Program.EnvInherit", examples: []any{[]any{"LC_ALL", "HTTPS_PROXY"}},
		doc: "Names of further variables that the program gets from the environment of its node, if they are set there. `env_file` and `env` override them."},
		checkedListKind("a name of a variable or a list of names", maxInherited, func(name string) string {
			switch {
			case strings.HasPrefix(name, "SELFWARE_"):
				return "variables that begin with SELFWARE_ are settings of the node, and are not passed on"
			case strings.ContainsAny(name, "=*?$, \t\r\n"):
				return "list whole names, such as [LC_ALL, HTTPS_PROXY]; a value belongs into env"
			}
			return ""
		}), nil, func(d *draft) *[]string { return &d.program.EnvInherit })
}

// checkedListKind is a listKind with at most maxItems items. If checkItem is not nil, it is called for
// each item and returns a hint if the item is invalid.
func checkedListKind(what string, maxItems int, checkItem func(string) string) kind[[]string] {
	k := listKind(what)
	read := k.read
	k.read = func(r *reader, n *node) ([]string, bool) {
		list, ok := read(r, n)
		if len(list) > maxItems {
			r.addError(n, "", "%s has %d entries, and may have %d", r.key, len(list), maxItems)
			return nil, false
		}
		if checkItem == nil {
			return list, ok
		}
		for _, item := range list {
			if hint := checkItem(item); hint != "" {
				r.addError(n, hint, "%s cannot have %q", r.key, textutil.Shorten(item, maxQuoted))
				ok = false
			}
		}
		return list, ok
	}
	return k
}
