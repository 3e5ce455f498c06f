package importer

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/selfware/selfware/spec"
)

// maxDepth limits the length of a chain of extends, and the nesting of variables in the defaults of
// variables.
const maxDepth = 16

// composeProject is a compose file with the files that it refers to.
type composeProject struct {
	src    *source
	d      *draft
	dotenv map[string]string
	files  []string // the files to pass to compose with -f
}

// loadWithOverride reads the file, and merges in the override file that compose would read with it.
func (p *composeProject) loadWithOverride() (*spec.Value, error) {
	root, err := p.parseText(p.src.name, p.src.text)
	if err != nil || p.src.name == "" {
		return root, err
	}
	p.files = []string{p.src.name}
	name := cachedRegexp(`^((docker-)?compose)(\.ya?ml)$`).ReplaceAllString(p.src.name, "$1.override$3")
	if name == p.src.name || !pathExists(p.src.absPath(name)) {
		return root, nil
	}
	override, err := p.parseFile(name)
	if err != nil {
		return nil, err
	}
	p.files = append(p.files, name)
	p.d.addRemark("%s is merged into it.", name)
	return mergeValues(root, override), nil
}

func (p *composeProject) parseFile(name string) (*spec.Value, error) {
	text, err := p.src.readFile(name)
	if err != nil {
		return nil, err
	}
	return p.parseText(name, text)
}

func (p *composeProject) parseText(name, text string) (*spec.Value, error) {
	root, err := readYAMLOrJSON(name, text)
	if err != nil {
		return nil, err
	}
	if !root.IsMap {
		return nil, errors.New("a compose file is a map with services")
	}
	p.interpolateAll(root)
	if slices.ContainsFunc(root.Items, func(v *spec.Value) bool { return mapValue(v, "image").Text+mapValue(v, "build").Text != "" }) && !mapValue(root, "services").IsMap {
		root.Key = "services" // a file of version 1 has only services, at the top level
		root = &spec.Value{IsMap: true, Items: []*spec.Value{root}}
	}
	for _, service := range mapValue(root, "services").Items {
		listToMap(mapValue(service, "environment"))
		listToMap(mapValue(service, "depends_on"))
	}
	return root, nil
}

// mapValue returns the value of a key in a map, or a null value if the key is missing.
func mapValue(v *spec.Value, key string) *spec.Value {
	if i := slices.IndexFunc(v.Items, func(it *spec.Value) bool { return it.Key == key }); i >= 0 {
		return v.Items[i]
	}
	return &spec.Value{IsNull: true}
}

// listToMap rewrites [A=1, B] as {A: 1, B: null}.
func listToMap(v *spec.Value) {
	if !v.IsList {
		return
	}
	v.IsList, v.IsMap = false, true
	for _, it := range v.Items {
		key, text, given := strings.Cut(it.Text, "=")
		it.Key, it.Text, it.IsNull = key, text, !given
	}
}

// mergeValues applies override to base. Maps are merged by key. Lists are concatenated, except for
// commands, which are replaced.
func mergeValues(base, override *spec.Value) *spec.Value {
	merged := *override
	switch {
	case base.IsList && override.IsList && !slices.Contains([]string{"command", "entrypoint", "test"}, override.Key):
		merged.Items = slices.Concat(base.Items, override.Items)
	case base.IsMap && override.IsMap:
		merged.Items = slices.Clone(base.Items)
		index := make(map[string]int)
		for i, it := range base.Items {
			index[it.Key] = i
		}
		for _, it := range override.Items {
			if i, both := index[it.Key]; both {
				merged.Items[i] = mergeValues(base.Items[i], it)
			} else {
				merged.Items = append(merged.Items, it)
			}
		}
	}
	return &merged
}

// resolveExtends returns a service with all that it inherits. root is the file that has the service, and
// dir is the folder of that file.
func (p *composeProject) resolveExtends(service, root *spec.Value, dir string, depth int) (_ *spec.Value, err error) {
	extends := mapValue(service, "extends")
	if extends.IsNull {
		return service, nil
	}
	if file := mapValue(extends, "file").Text; file != "" {
		file = joinUnlessAbs(dir, file)
		if root, err = p.parseFile(file); err != nil {
			return nil, err
		}
		dir = filepath.Dir(file)
		if dir != p.src.dir {
			p.d.addRemark("Check the relative paths that come from %s: here they start at %s.", file, p.src.dir)
		}
	}
	name := extends.Text + mapValue(extends, "service").Text
	base := mapValue(mapValue(root, "services"), name)
	switch {
	case !base.IsMap:
		return nil, fmt.Errorf("there is no service %q", name)
	case depth == maxDepth:
		return nil, fmt.Errorf("it is a cycle, or a chain of more than %d", maxDepth)
	}
	p.countCopiedBytes(base)
	if base, err = p.resolveExtends(base, root, dir, depth+1); err != nil {
		return nil, err
	}
	return mergeValues(base, service), nil
}

func (p *composeProject) countCopiedBytes(v *spec.Value) {
	p.src.countExpansion(v.Key + ": " + v.Text)
	for _, it := range v.Items {
		p.countCopiedBytes(it)
	}
}

func (p *composeProject) interpolateAll(v *spec.Value) {
	v.Text = p.interpolateVariables(v.Text, 0)
	for _, it := range v.Items {
		p.interpolateAll(it)
	}
}

// interpolateVariables replaces $$, $NAME, ${NAME}, ${NAME:-default} and similar forms.
func (p *composeProject) interpolateVariables(text string, depth int) string {
	var out strings.Builder
	for {
		at := cachedRegexp(`\$(\$|\{|[A-Za-z_]\w*)`).FindStringIndex(text)
		if at == nil {
			return out.String() + text
		}
		out.WriteString(text[:at[0]])
		ref, rest := text[at[0]+1:at[1]], text[at[1]:]
		if ref == "{" {
			end := findClosingBrace(rest)
			if end < 0 || depth >= maxDepth {
				p.d.noteSkipped("a variable", "its ${ is never closed, or nested too deeply")
				return out.String() + text[at[0]:]
			}
			ref, rest = rest[:end], rest[end+1:]
		}
		if ref != "$" {
			ref = p.evalVariable(ref, depth)
		}
		out.WriteString(ref)
		text = rest
	}
}

// findClosingBrace returns the index of the brace that closes one opened before text, or -1.
func findClosingBrace(text string) int {
	open := 1
	for i, r := range text {
		switch r {
		case '{':
			open++
		case '}':
			open--
			if open == 0 {
				return i
			}
		}
	}
	return -1
}

// evalVariable evaluates the expression between ${ and }.
func (p *composeProject) evalVariable(expr string, depth int) string {
	m := cachedRegexp(`^(\w+)(?:(:?)([-+?])|$)`).FindStringSubmatch(expr)
	if m == nil {
		p.d.noteSkipped("${"+truncateText(expr)+"}", "this is not a variable syntax that compose supports")
		return "${" + expr + "}"
	}
	name, operator, other := m[1], m[3], expr[len(m[0]):]
	value, set := p.lookupVariable(name, depth)
	set = set && (value != "" || m[2] == "")
	switch {
	case operator == "+" && set, operator == "-" && !set:
		return p.interpolateVariables(other, depth+1)
	case operator != "+" && !set:
		p.d.noteSkipped("${"+name+"}", "it is empty, since neither the environment nor .env had it during the import")
	}
	return value
}

// lookupVariable finds a variable in the environment, or else in .env, where ${NAME} may refer to
// another variable.
func (p *composeProject) lookupVariable(name string, depth int) (value string, set bool) {
	value, set = os.LookupEnv(name)
	if set {
		p.d.addRemark("${%s} is filled in from the environment of the import.", name)
		return p.src.countExpansion(value), true
	}
	raw, set := p.dotenv[name]
	if !set {
		return "", false
	}
	p.d.addRemark("${%s} is filled in from .env.", name)
	value = p.src.countExpansion(raw)
	if strings.Contains(value, "${") {
		delete(p.dotenv, name) // a variable is unset within its own value
		value = p.interpolateVariables(value, depth+1)
		p.dotenv[name] = raw
	}
	return value, true
}
