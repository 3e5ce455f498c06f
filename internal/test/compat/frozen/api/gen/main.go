package main

import (
	"bytes"
	"errors"
	"fmt"
	"go/constant"
	"go/format"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"path"
	"reflect"
	"slices"
	"strings"
)

const module = "github.com/selfware/selfware/"

// grows lists packages whose interfaces may get methods: our own code implements them.
var grows = []string{"agent", "api", "cluster", "cluster/mux", "cluster/raftstore", "fsm", "link"}

func main() {
	if len(os.Args) != 3 {
		fail(errors.New("usage: gen COMMIT FOLDER"))
	}
	release, folder := os.Args[1], os.Args[2]
	packages := slices.DeleteFunc(strings.Fields(goList("-f", `{{if and .GoFiles (ne .Name "main")}}{{.ImportPath}}{{end}}`, "./...")), isInternal)
	slices.Sort(packages)
	exports := make(map[string]string)
	for line := range strings.Lines(goList(append([]string{"-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}"}, packages...)...)) {
		name, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exports[name] = file
	}
	imp := importer.ForCompiler(token.NewFileSet(), "gc", func(name string) (io.ReadCloser, error) { return os.Open(exports[name]) })
	w := &writer{imports: make(map[string]string)}
	for _, name := range packages {
		p, err := imp.Import(name)
		if err != nil {
			fail(err)
		}
		w.pkg(p, !slices.Contains(grows, strings.TrimPrefix(name, module)))
	}
	if err := writeAdditions(folder, release, w.file(release)); err != nil {
		fail(err)
	}
}

// goList returns the output of "go list" with these arguments.
func goList(args ...string) string {
	cmd := exec.Command("go", append([]string{"list"}, args...)...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		fail(err)
	}
	return string(out)
}

// isInternal reports whether other modules are unable to import a package.
func isInternal(importPath string) bool {
	return slices.Contains(strings.Split(importPath, "/"), "internal")
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}

// writer collects the body of the file.
type writer struct {
	types, consts, tags bytes.Buffer
	imports             map[string]string // path -> name
}

// name is how the file calls a package.
func (w *writer) name(p *types.Package) string {
	if w.imports[p.Path()] == "" {
		name := strings.ReplaceAll(strings.TrimPrefix(p.Path(), module), "/", "_")
		if !strings.HasPrefix(p.Path(), module) {
			name = path.Base(p.Path())
		}
		w.imports[p.Path()] = strings.NewReplacer(".", "_", "-", "_").Replace(name)
	}
	return w.imports[p.Path()]
}

func (w *writer) typ(t types.Type) string {
	if sig, ok := t.(*types.Signature); ok {
		t = types.NewSignatureType(nil, nil, nil, unnamed(sig.Params()), unnamed(sig.Results()), sig.Variadic())
	}
	return types.TypeString(t, w.name)
}

// unnamed drops the names of parameters, of which a literal needs all or none.
func unnamed(t *types.Tuple) *types.Tuple {
	var vars []*types.Var
	for v := range t.Variables() {
		vars = append(vars, types.NewParam(0, nil, "", v.Type()))
	}
	return types.NewTuple(vars...)
}

func (w *writer) line(f string, args ...any) { fmt.Fprintf(&w.types, f+"\n", args...) }

func (w *writer) pkg(p *types.Package, closed bool) {
	for _, name := range p.Scope().Names() {
		obj := p.Scope().Lookup(name)
		if !obj.Exported() {
			continue
		}
		full := w.name(p) + "." + name
		switch obj := obj.(type) {
		case *types.Const:
			w.constant(full, obj)
		case *types.Var:
			w.variable(full, obj.Type())
		case *types.Func:
			w.function(full, obj.Type())
		case *types.TypeName:
			w.named(full, obj, closed)
		}
	}
}

// constant enters type and value. A limit may be raised, so its value is not held.
func (w *writer) constant(full string, c *types.Const) {
	value := full
	if !strings.HasPrefix(c.Name(), "Max") {
		value = c.Val().ExactString()
	}
	if c.Val().Kind() == constant.Float { // which ExactString gives as a fraction
		value = c.Val().String()
	}
	fmt.Fprintf(&w.consts, "{%q, %s, %s(%s)},\n", full, full, w.typ(types.Default(c.Type())), value)
}

// variable checks the type of a variable, or only its name if other modules cannot write the type.
func (w *writer) variable(full string, t types.Type) {
	if writable(t) {
		w.line("var _ *%s = &%s", w.typ(t), full)
	} else {
		w.line("var _ = &%s", full)
	}
}

// function checks the signature of a function, or only its name if other modules cannot write the
// signature.
func (w *writer) function(full string, t types.Type) {
	t, arguments := w.instantiate(full, t, t.(*types.Signature).TypeParams())
	if writable(t) {
		w.line("var _ %s = %s%s", w.typ(t), full, arguments)
	} else {
		w.line("var _ = %s%s", full, arguments)
	}
}

// instantiate fills the parameters of a generic type or function, and also returns
// the list in brackets. It returns other types unchanged.
func (w *writer) instantiate(full string, t types.Type, params *types.TypeParamList) (types.Type, string) {
	if params.Len() == 0 {
		return t, ""
	}
	var arguments []types.Type
	var names []string
	for p := range params.TypeParams() {
		argument := chooseTypeArgument(p)
		arguments, names = append(arguments, argument), append(names, w.typ(argument))
	}
	instance, err := types.Instantiate(nil, t, arguments, true)
	if err != nil {
		fail(fmt.Errorf("cannot instantiate %s with %v; add a type that fits to gen: %w", full, names, err))
	}
	return instance, "[" + strings.Join(names, ", ") + "]"
}

// chooseTypeArgument returns the first type that the constraint of p lists, or string if it lists none.
func chooseTypeArgument(p *types.TypeParam) types.Type {
	for embedded := range p.Underlying().(*types.Interface).EmbeddedTypes() {
		if union, ok := embedded.(*types.Union); ok {
			return union.Term(0).Type()
		}
	}
	return types.Typ[types.String]
}

// writable reports whether code in another module can write a type.
func writable(t types.Type) bool {
	ok := true
	var visit func(types.Type)
	visit = func(t types.Type) {
		switch t := t.(type) {
		case *types.Named:
			ok = ok && (t.Obj().Pkg() == nil || t.Obj().Exported() && !isInternal(t.Obj().Pkg().Path()))
		case *types.Pointer:
			visit(t.Elem())
		case *types.Slice:
			visit(t.Elem())
		case *types.Map:
			visit(t.Key())
			visit(t.Elem())
		case *types.Signature:
			for _, tuple := range []*types.Tuple{t.Params(), t.Results()} {
				for v := range tuple.Variables() {
					visit(v.Type())
				}
			}
		}
	}
	visit(t)
	return ok
}

func (w *writer) named(full string, obj *types.TypeName, closed bool) {
	named := types.Unalias(obj.Type())
	if obj.IsAlias() && writable(named) {
		w.line("var _ *%s = (*%s)(nil)", w.typ(named), full)
		return
	}
	if obj.IsAlias() { // of an internal type, which users know only by this name
		named = obj.Type()
	} else {
		var arguments string
		named, arguments = w.instantiate(full, named, named.(*types.Named).TypeParams())
		full += arguments
	}
	if types.Comparable(named) && !types.IsInterface(named) {
		w.line("var _ = isComparable[%s]", full)
	}
	switch u := named.Underlying().(type) {
	case *types.Struct:
		w.structure(full, u)
	case *types.Interface:
		w.iface(full, u, closed)
		return // its methods are in there
	case *types.Basic:
		w.line("var _ = is%s[%s]", kindName(u), full)
	default:
		if writable(u) {
			w.line("var _ %s = *new(%s)", full, w.typ(u))
		} else {
			w.line("var _ %s", full)
		}
	}
	w.methods(named)
}

// methods checks the signatures of the exported methods of a type.
func (w *writer) methods(named types.Type) {
	set := types.NewMethodSet(types.NewPointer(named))
	values := types.NewMethodSet(named)
	for m := range set.Methods() {
		if !m.Obj().Exported() {
			continue
		}
		recv := types.Type(types.NewPointer(named))
		// What comes from an embedded field may get a method of the type's own in its place.
		if values.Lookup(m.Obj().Pkg(), m.Obj().Name()) != nil && len(m.Index()) == 1 {
			recv = named
		}
		sig := m.Type().(*types.Signature)
		params := []*types.Var{types.NewVar(0, nil, "", recv)}
		for v := range sig.Params().Variables() {
			params = append(params, v)
		}
		w.function("("+w.typ(recv)+")."+m.Obj().Name(), types.NewSignatureType(nil, nil, nil, types.NewTuple(params...), sig.Results(), sig.Variadic()))
	}
}

// structure uses each field, by its type and as the key of a literal.
func (w *writer) structure(full string, s *types.Struct) {
	w.jsonTags(full, s)
	if !slices.ContainsFunc(slices.Collect(s.Fields()), (*types.Var).Exported) {
		w.line("var _ %s", full)
	}
	for f := range s.Fields() {
		if !f.Exported() {
			continue
		}
		value := "new(" + full + ")." + f.Name()
		if containsLock(f.Type()) { // go vet refuses a copy of it
			value = w.typ(f.Type()) + "{}"
		}
		w.variable(fmt.Sprintf("(&%s{%s: %s}).%[2]s", full, f.Name(), value), f.Type())
	}
}

// containsLock reports whether t is a struct of package sync or sync/atomic, or has one among its fields.
func containsLock(t types.Type) bool {
	s, isStruct := t.Underlying().(*types.Struct)
	if !isStruct {
		return false
	}
	for f := range s.Fields() {
		if strings.HasPrefix(f.Pkg().Path()+"/", "sync/") || containsLock(f.Type()) {
			return true
		}
	}
	return false
}

// jsonTags records the JSON tags of the fields of a struct.
func (w *writer) jsonTags(full string, s *types.Struct) {
	for i := range s.NumFields() {
		tag, tagged := reflect.StructTag(s.Tag(i)).Lookup("json")
		if tagged && s.Field(i).Exported() {
			fmt.Fprintf(&w.tags, "{(*%s)(nil), %q, %q},\n", full, s.Field(i).Name(), tag)
		}
	}
}

// iface: all old methods are there, and, if it is for users to implement, no new one.
func (w *writer) iface(full string, t *types.Interface, closed bool) {
	var methods []string
	for m := range t.Methods() {
		if !m.Exported() {
			closed = false
			continue
		}
		methods = append(methods, m.Name()+strings.TrimPrefix(w.typ(m.Type().(*types.Signature)), "func"))
	}
	old := "interface{ " + strings.Join(methods, "; ") + " }"
	w.line("var _ %s = %s(nil)", old, full)
	if closed {
		w.line("var _ %s = %s(nil) // users implement it: no method may come", full, "("+old+")")
	}
}

// file returns a formatted file with the checks for all names of the release.
func (w *writer) file(release string) string {
	var b bytes.Buffer
	fmt.Fprintf(&b, "package api\n\n// This file uses what release %s has added. Where it does not compile, a name that users\n"+
		"// have is gone or has another type, and must come back: fix the library, never this file.\n// Command gen wrote it.\n\nimport (\n", release)
	for _, p := range slices.Sorted(maps.Keys(w.imports)) {
		fmt.Fprintf(&b, "%s %q\n", w.imports[p], p)
	}
	fmt.Fprintf(&b, ")\n%s\nvar constantsOf%s = []keptConst{\n%s}\n", w.types.Bytes(), release, w.consts.Bytes())
	fmt.Fprintf(&b, "\nvar jsonTagsOf%s = []keptTag{\n%s}\n", release, w.tags.Bytes())
	src, err := format.Source(b.Bytes())
	if err != nil {
		os.Stdout.Write(b.Bytes())
		fail(err)
	}
	return string(src)
}

func kindName(b *types.Basic) string {
	name := types.Typ[b.Kind()].Name() // not byte, or rune
	return strings.ToUpper(name[:1]) + name[1:]
}
