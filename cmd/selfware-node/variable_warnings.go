package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/expand"
	"github.com/selfware/selfware/tree"
)

// variableWarnings returns a warning for each child that passes a secret as an argument, and for each
// child of edition 1 in which $(NAME) names a variable of env, which is not expanded there.
func variableWarnings(t tree.Spec) (warnings []string) {
	for child, p := range programsOf(t) {
		if p.ExpandEnv {
			names := expand.Program(p, expand.PortsOf(p)).SecretArguments
			if len(names) > 0 {
				warnings = append(warnings, fmt.Sprintf("warning: %s: a secret is passed as an argument in %s, where every user of the machine can see it with `ps`. "+
					"Let the program read the variable, or a file from `secrets`.", child, formatReferences(names)))
			}
			continue
		}
		names := unexpandedEnvNames(p)
		if len(names) > 0 && t.Edition < tree.EditionServices {
			warnings = append(warnings, fmt.Sprintf("warning: %s: variables of `env` are not expanded in edition 1, so the program gets the literal text %s. "+
				"Add `edition: 2` to the file, or `expand: env` to the child.", child, formatReferences(names)))
		}
	}
	return warnings
}

// unexpandedEnvNames returns the variables of env that p refers to as $(NAME).
func unexpandedEnvNames(p *tree.Program) (names []string) {
	expand.Rewrite(*p, func(_ string, _ expand.Place, text string) string {
		for _, name := range expand.Names(text) {
			if _, isPlain := p.Env[name]; isPlain || p.SecretEnv[name] != "" {
				names = append(names, name)
			}
		}
		return text
	})
	slices.Sort(names)
	return slices.Compact(names)
}

func formatReferences(names []string) string { return "$(" + strings.Join(names, "), $(") + ")" }
