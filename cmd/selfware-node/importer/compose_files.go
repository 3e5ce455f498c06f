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

// maxDepth limits a chain of extends, and variables in the defaults of variables.
const maxDepth = 16

// project is a compose file with what it refers to.
type project struct {
	src    *source
	d      *draft
	dotenv map[string]string
	files  []string // that compose has to read
}

// load reads the file, and the override file that compose would read with it.
func (p *project) load() (*spec.Value, error) {
	root, err := p.parse(p.src.name, p.src.text)
	if err != nil || p.src.name == "" {
		return root, err
	}
	p.files = []string{p.src.name}
	name := pattern(`^((docker-)?compose)(\.ya?ml)$`).ReplaceAllString(p.src.name, "$1.override$3")
	if name == p.src.name || !exists(p.src.path(name)) {
		return root, nil
	}
	override, err := p.parseFile(name)
	if err != nil {
		return nil, err
	}
	p.files = append(p.files, name)
	p.d.remark("%s is merged into it.", name)
	return merge(root, override), nil
}

func (p *project) parseFile(name string) (*spec.Value, error) {
	text, err := p.src.read(name)
	if err != nil {
		return nil, err
	}
	return p.parse(name, text)
}

func (p *project) parse(name, text string) (*spec.Value, error) {
	root, err := readDocument(name, text)
	if err != nil {
		return nil, err
	}
	if !root.IsMap {
		return nil, errors.New("a compose file is a map with services")
	}
	p.interpolateAll(root)
	if slices.ContainsFunc(root.Items, func(v *spec.Value) bool { return item(v, "image").Text+item(v, "build").Text != "" }) && !item(root, "services").IsMap {
		root.Key = "services" // version 1 has nothing else
		root = &spec.Value{IsMap: true, Items: []*spec.Value{root}}
	}
	for _, service := range item(root, "services").Items {
		listToMap(item(service, "environment"))
		listToMap(item(service, "depends_on"))
	}
	return root, nil
}

// item returns the value of a key in a map, or null.
func item(v *spec.Value, key string) *spec.Value {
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

// merge lays one value over another: maps by key, and lists one after the other, except commands.
func merge(base, over *spec.Value) *spec.Value {
	merged := *over
	switch {
	case base.IsList && over.IsList && !slices.Contains([]string{"command", "entrypoint", "test"}, over.Key):
		merged.Items = slices.Concat(base.Items, over.Items)
	case base.IsMap && over.IsMap:
		merged.Items = slices.Clone(base.Items)
		index := make(map[string]int)
		for i, it := range base.Items {
			index[it.Key] = i
		}
		for _, it := range over.Items {
			if i, both := index[it.Key]; both {
				merged.Items[i] = merge(base.Items[i], it)
			} else {
				merged.Items = append(merged.Items, it)
			}
		}
	}
	return &merged
}

// extend returns a service of the file root, which is in dir, with all that it inherits.
func (p *project) extend(service, root *spec.Value, dir string, depth int) (_ *spec.Value, err error) {
	extends := item(service, "extends")
	if extends.IsNull {
		return service, nil
	}
	if file := item(extends, "file").Text; file != "" {
		file = resolve(dir, file)
		if root, err = p.parseFile(file); err != nil {
			return nil, err
		}
		if dir = filepath.Dir(file); dir != p.src.dir {
			p.d.remark("Check the relative paths that come from %s: here they start at %s.", file, p.src.dir)
		}
	}
	name := extends.Text + item(extends, "service").Text
	base := item(item(root, "services"), name)
	switch {
	case !base.IsMap:
		return nil, fmt.Errorf("there is no service %q", name)
	case depth == maxDepth:
		return nil, fmt.Errorf("it is a cycle, or a chain of more than %d", maxDepth)
	}
	p.countCopy(base)
	if base, err = p.extend(base, root, dir, depth+1); err != nil {
		return nil, err
	}
	return merge(base, service), nil
}

func (p *project) countCopy(v *spec.Value) {
	p.src.insert(v.Key + ": " + v.Text)
	for _, it := range v.Items {
		p.countCopy(it)
	}
}

func (p *project) interpolateAll(v *spec.Value) {
	v.Text = p.interpolate(v.Text, 0)
	for _, it := range v.Items {
		p.interpolateAll(it)
	}
}

// interpolate replaces $$, $NAME, ${NAME}, and ${NAME:-default} with its relatives.
func (p *project) interpolate(text string, depth int) string {
	var out strings.Builder
	for {
		at := pattern(`\$(\$|\{|[A-Za-z_]\w*)`).FindStringIndex(text)
		if at == nil {
			return out.String() + text
		}
		out.WriteString(text[:at[0]])
		ref, rest := text[at[0]+1:at[1]], text[at[1]:]
		if ref == "{" {
			end := closingBrace(rest)
			if end < 0 || depth >= maxDepth {
				p.d.skip("a variable", "its ${ is never closed, or nested too deeply")
				return out.String() + text[at[0]:]
			}
			ref, rest = rest[:end], rest[end+1:]
		}
		if ref != "$" {
			ref = p.variable(ref, depth)
		}
		out.WriteString(ref)
		text = rest
	}
}

// closingBrace finds the end of a brace that was opened before text, or returns -1.
func closingBrace(text string) int {
	open := 1
	for i, r := range text {
		switch r {
		case '{':
			open++
		case '}':
			if open--; open == 0 {
				return i
			}
		}
	}
	return -1
}

// variable evaluates what stands between ${ and }.
func (p *project) variable(expr string, depth int) string {
	m := pattern(`^(\w+)(?:(:?)([-+?])|$)`).FindStringSubmatch(expr)
	if m == nil {
		p.d.skip("${"+shorten(expr)+"}", "compose has no such form of a variable")
		return "${" + expr + "}"
	}
	name, operator, other := m[1], m[3], expr[len(m[0]):]
	value, set := p.lookup(name, depth)
	set = set && (value != "" || m[2] == "")
	switch {
	case operator == "+" && set, operator == "-" && !set:
		return p.interpolate(other, depth+1)
	case operator != "+" && !set:
		p.d.skip("${"+name+"}", "it is empty, since neither the environment nor .env had it during the import")
	}
	return value
}

// lookup finds a variable in the environment, else in .env, where ${NAME} may refer to another.
func (p *project) lookup(name string, depth int) (value string, set bool) {
	if value, set = os.LookupEnv(name); set {
		p.d.remark("${%s} is filled in from the environment of the import.", name)
		return p.src.insert(value), true
	}
	raw, set := p.dotenv[name]
	if !set {
		return "", false
	}
	p.d.remark("${%s} is filled in from .env.", name)
	if value = p.src.insert(raw); strings.Contains(value, "${") {
		delete(p.dotenv, name) // it is not set within its own value
		value = p.interpolate(value, depth+1)
		p.dotenv[name] = raw
	}
	return value, true
}
