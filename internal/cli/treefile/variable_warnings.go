package treefile

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/cli/show"
	"github.com/selfware/selfware/internal/syntax/expand"
	"github.com/selfware/selfware/tree"
)

// reservedVariableWarnings returns a warning for each variable of a child that the node does not pass on.
func reservedVariableWarnings(t tree.Spec) (warnings []string) {
	for child, p := range Programs(t) {
		for _, name := range slices.Concat(slices.Sorted(maps.Keys(p.Env)), slices.Sorted(maps.Keys(p.SecretEnv)), slices.Sorted(maps.Keys(p.EncryptEnv))) {
			if strings.HasPrefix(name, "SELFWARE_") {
				warnings = append(warnings, "warning: "+child+" does not get "+show.Clean(name)+", because only the node sets variables that begin with SELFWARE_. Rename it.")
			}
		}
	}
	return warnings
}

func formatReferences(names []string) string { return "$(" + strings.Join(names, "), $(") + ")" }

// expandingPrograms are shells, and other programs that give $NAME in an argument a meaning of their own.
var expandingPrograms = strings.Fields("sh bash dash ash zsh ksh mksh fish csh tcsh su runuser flock ssh watch envsubst make perl php awk pwsh")

// shellVariableWarnings returns a warning for each child with a command, and for each value of env, that has $NAME or
// ${NAME} where only $(NAME) is expanded.
func shellVariableWarnings(t tree.Spec) (warnings []string) {
	for child, p := range Programs(t) {
		names := shellVariablesWithoutShell(p)
		if len(names) > 0 {
			warnings = append(warnings, fmt.Sprintf("warning: %s: no shell runs the command, so $%s and ${%[2]s} are not expanded. Write %s instead.",
				child, names[0], formatReferences(names)))
		}
		for _, key := range slices.Sorted(maps.Keys(p.Env)) {
			if name, replacement := findShellVariableInEnv(p, key); name != "" {
				warnings = append(warnings, fmt.Sprintf("warning: %s: $%s and ${%[2]s} are not expanded in env.%s. Write %s instead.",
					child, name, show.Clean(key), replacement))
			}
		}
	}
	return warnings
}

// commonVariables are set in most shells.
var commonVariables = strings.Fields("PATH HOME LANG TZ USER PWD")

// findShellVariableInEnv returns the first variable that the value of key writes as $NAME or ${NAME}, and what to write
// instead. It ignores unknown names, which may be part of a password.
func findShellVariableInEnv(p *tree.Program, key string) (name, replacement string) {
	for _, name := range listShellVariables(p.Env[key]) {
		switch {
		case name == key:
			return name, "the whole value"
		case p.Container != nil: // many images expand their variables themselves
		case isExpandable(p, name):
			return name, "$(" + name + ")"
		case isInEnv(p, name), slices.Contains(commonVariables, name), slices.Contains(p.EnvInherit, name):
			return name, "the whole value"
		}
	}
	return "", ""
}

// listShellVariables returns the NAME of each $NAME and ${NAME} in text.
func listShellVariables(text string) (names []string) {
	for _, after := range strings.Split(text, "$")[1:] {
		if name := expand.LeadingName(strings.TrimPrefix(after, "{")); name != "" {
			names = append(names, name)
		}
	}
	return names
}

// isExpandable reports whether $(name) would be expanded in p.
func isExpandable(p *tree.Program, name string) bool {
	return slices.Contains(p.Variables(), name) || isInEnv(p, name)
}

func isInEnv(p *tree.Program, name string) bool {
	_, isPlain := p.Env[name]
	return isPlain || p.SecretEnv[name] != "" || p.EncryptEnv[name] != ""
}

// shellVariablesWithoutShell returns the variables that $(NAME) would expand, and that a command of p
// writes as $NAME or ${NAME} although it starts no shell.
func shellVariablesWithoutShell(p *tree.Program) (names []string) {
	inShell := false
	joined := *p // an entry point that is a shell also covers the words of run
	joined.Argv, joined.Container = p.Command(), nil
	expand.Rewrite(joined, func(_ string, at expand.Place, text string) string {
		inShell = inShell && at == expand.Argument || slices.Contains(expandingPrograms, path.Base(text))
		if inShell || at == expand.EnvValue {
			return text
		}
		for _, name := range listShellVariables(text) {
			if isExpandable(p, name) {
				names = append(names, name)
			}
		}
		return text
	})
	slices.Sort(names)
	return slices.Compact(names)
}
