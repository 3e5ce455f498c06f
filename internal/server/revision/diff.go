package revision

import (
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// Diff is like spec.Diff, but each variable in env is a field of its own, such as env.PORT.
func Diff(from, to *tree.Spec) []spec.Change {
	changes := spec.Diff(from, to)
	for i, c := range changes {
		changes[i].Fields = splitEnvField(c.Fields, envAt(from, findOldPath(changes, c, from)), envAt(to, c.Path))
	}
	return changes
}

// SplitEncryptedEnv makes each changed variable a field of its own, as Diff does, but only for children that have encrypted
// values. A reader could not find a change among the random names of those values.
func SplitEncryptedEnv(changes []spec.Change, from, to *tree.Spec) {
	for i, c := range changes {
		p := programAt(to, c.Path)
		if p != nil && slices.ContainsFunc(slices.Collect(maps.Values(p.SecretEnv)), tree.IsEncryptedName) {
			changes[i].Fields = splitEnvField(c.Fields, envAt(from, findOldPath(changes, c, from)), envAt(to, c.Path))
		}
	}
}

// findOldPath returns the path that the child of a change had in from.
func findOldPath(changes []spec.Change, c spec.Change, from *tree.Spec) string {
	if c.Kind != spec.Add || len(c.Fields) == 0 {
		return c.Path
	}
	for _, old := range changes {
		if old.Kind == spec.Remove && path.Base(old.Path) == path.Base(c.Path) && programAt(from, old.Path) != nil {
			return old.Path
		}
	}
	return c.Path
}

// ChangedVariables returns the sorted names of the variables of a child that were added, removed or changed.
func ChangedVariables(from, to *tree.Spec, path string) []string {
	return differingKeys(envAt(from, path), envAt(to, path))
}

// programAt returns the program of the child at path in a tree file, or nil if it has none.
func programAt(s *tree.Spec, path string) *tree.Program {
	child := tree.ChildSpec{Children: s.Children}
	for _, id := range strings.Split(path, "/")[1:] {
		i := slices.IndexFunc(child.Children, func(c tree.ChildSpec) bool { return c.ID == id })
		if i < 0 {
			return nil
		}
		child = child.Children[i]
	}
	return child.Program
}

// envAt returns the key env of the child at path in a tree file, or nil if it has none.
func envAt(s *tree.Spec, path string) map[string]string {
	program := programAt(s, path)
	if program == nil {
		return nil
	}
	env := make(map[string]string)
	maps.Copy(env, program.Env)
	for variable, name := range program.SecretEnv {
		if tree.IsEncryptedName(name) {
			env[variable] = "(encrypted as " + name + ")"
		} else {
			env[variable] = "(the secret " + name + ")"
		}
	}
	return env
}

func differingKeys(before, after map[string]string) []string {
	names := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		return quoteVariable(before, name) == quoteVariable(after, name)
	})
}

// quoteVariable returns the quoted value of a variable, or "" if it is not set.
func quoteVariable(env map[string]string, name string) string {
	if value, ok := env[name]; ok {
		return strconv.Quote(value)
	}
	return ""
}

// splitEnvField replaces a change of the key env with one change for each variable that differs.
func splitEnvField(fields []spec.FieldChange, before, after map[string]string) []spec.FieldChange {
	i := slices.IndexFunc(fields, func(f spec.FieldChange) bool { return strings.TrimPrefix(f.Name, "pool.template.") == "env" })
	if i < 0 {
		return fields
	}
	var variables []spec.FieldChange
	for _, name := range differingKeys(before, after) {
		variables = append(variables, spec.FieldChange{Name: fields[i].Name + "." + name, Old: quoteVariable(before, name), New: quoteVariable(after, name)})
	}
	if len(variables) == 0 {
		return fields
	}
	return slices.Replace(fields, i, i+1, variables...)
}
