package lint

import (
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"slices"
	"strings"
)

const (
	// releasedFolder has the generated files that use every name of every release.
	releasedFolder = "internal/test/compat/frozen/api"
	// newNamesFile lists the exported names that no release has yet.
	newNamesFile = "internal/test/lint/new_names.txt"
)

// movedFrom gives, for a package whose names were released in another package, that other package.
var movedFrom = map[string]string{"api/apitype": "api"}

// publicFolders returns the packages that other modules can import.
func (t *tree) publicFolders() []string {
	var folders []string
	for _, s := range t.shipped() {
		if s.file.Name.Name != "main" && !isInternal(s.folder()) {
			folders = append(folders, s.folder())
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(folders)))
}

func isInternal(folder string) bool { return slices.Contains(strings.Split(folder, "/"), "internal") }

// checkExports compares the exported names that no release has with the text of newNamesFile.
func checkExports(t *tree, imp types.Importer, list string) []finding {
	unreleased, err := findUnreleasedNames(t, imp)
	if err != nil {
		return []finding{{"module", "cannot check the exported names: " + err.Error()}}
	}
	var found []finding
	hasReason := false
	for i, line := range strings.Split(list, "\n") {
		where := fmt.Sprintf("%s:%d", newNamesFile, i+1)
		switch name := strings.TrimSpace(line); {
		case name == "" || strings.HasPrefix(name, "#"):
			hasReason = false
		case strings.HasPrefix(line, name): // not indented
			hasReason = true
		case !unreleased[name]:
			found = append(found, finding{where, name + " is released, is listed twice or does not exist: remove this line"})
		default:
			delete(unreleased, name)
			if !hasReason {
				found = append(found, finding{where, name + " has no reason: write one directly above it, without indentation"})
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(unreleased)) {
		found = append(found, finding{name, "this exported name is new, and would have to stay once it is released: " +
			"unexport it, move it below internal/, or add it with a reason to " + newNamesFile})
	}
	return found
}

// findUnreleasedNames returns the exported names that no release has, such as "api/client.Client.Apply".
func findUnreleasedNames(t *tree, imp types.Importer) (map[string]bool, error) {
	released, err := findReleasedObjects(t, imp)
	if err != nil {
		return nil, err
	}
	names := make(map[string]types.Object)
	for _, folder := range t.publicFolders() {
		pkg, err := imp.Import(module + "/" + folder)
		if err != nil {
			return nil, err
		}
		for _, name := range pkg.Scope().Names() {
			obj := pkg.Scope().Lookup(name)
			if !obj.Exported() {
				continue
			}
			names[folder+"."+name] = obj
			for _, member := range exportedMembers(obj) {
				names[folder+"."+name+"."+member.Name()] = member
			}
		}
	}
	unreleased := make(map[string]bool)
	for name, obj := range names {
		folder, rest, _ := strings.Cut(name, ".")
		if !released[obj] && !released[names[movedFrom[folder]+"."+rest]] {
			unreleased[name] = true
		}
	}
	return unreleased, nil
}

// findReleasedObjects returns everything that the files in releasedFolder use. It returns objects rather than names,
// so that the fields and methods of a type stay released if the type moves and leaves an alias behind.
func findReleasedObjects(t *tree, imp types.Importer) (map[types.Object]bool, error) {
	var files []*ast.File
	for _, s := range t.sources {
		if s.folder() == releasedFolder {
			files = append(files, s.file)
		}
	}
	if len(files) == 0 {
		return nil, errors.New("there are no files in " + releasedFolder)
	}
	info := &types.Info{Types: make(map[ast.Expr]types.TypeAndValue), Uses: make(map[*ast.Ident]types.Object)}
	if _, err := (&types.Config{Importer: imp}).Check(releasedFolder, t.fset, files, info); err != nil {
		return nil, err
	}
	released := make(map[types.Object]bool)
	for _, obj := range info.Uses {
		released[genericOrigin(obj)] = true
	}
	for _, file := range files {
		for n := range ast.Preorder(file) {
			// The methods of an interface appear as "var _ interface{ M() } = p.I(nil)".
			spec, ok := n.(*ast.ValueSpec)
			if !ok || len(spec.Values) != 1 {
				continue
			}
			if old, ok := info.TypeOf(spec.Type).(*types.Interface); ok {
				for m := range old.Methods() {
					method, _, _ := types.LookupFieldOrMethod(info.TypeOf(spec.Values[0]), false, nil, m.Name())
					released[genericOrigin(method)] = true
				}
			}
		}
	}
	return released, nil
}

// genericOrigin returns the declaration of a field or method of an instantiated generic type, or else obj.
func genericOrigin(obj types.Object) types.Object {
	switch obj := obj.(type) {
	case *types.Var:
		return obj.Origin()
	case *types.Func:
		return obj.Origin()
	}
	return obj
}

// exportedMembers returns the fields and methods that other modules can reach through obj, if obj is a type. It leaves
// out those that another public type declares, because they are checked under the name of that type.
func exportedMembers(obj types.Object) []types.Object {
	name, isType := obj.(*types.TypeName)
	if !isType || name.IsAlias() && isPublicType(name.Type()) {
		return nil
	}
	return slices.DeleteFunc(membersOf(name.Type()), func(member types.Object) bool { return !member.Exported() })
}

// membersOf returns the fields and methods of a type, and those of the types that it embeds and that are not public.
func membersOf(t types.Type) (members []types.Object) {
	var embedded []types.Type
	if named, ok := types.Unalias(t).(*types.Named); ok {
		for m := range named.Methods() {
			members = append(members, m.Origin())
		}
	}
	switch u := t.Underlying().(type) {
	case *types.Struct:
		for f := range u.Fields() {
			members = append(members, f.Origin())
			if f.Embedded() {
				embedded = append(embedded, f.Type())
			}
		}
	case *types.Interface:
		for m := range u.Methods() {
			members = append(members, m.Origin())
		}
	}
	for _, e := range embedded {
		if pointer, ok := e.(*types.Pointer); ok {
			e = pointer.Elem()
		}
		if !isPublicType(e) {
			members = append(members, membersOf(e)...)
		}
	}
	return members
}

// isPublicType reports whether other modules can write the name of a type.
func isPublicType(t types.Type) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && (named.Obj().Pkg() == nil || named.Obj().Exported() && !isInternal(named.Obj().Pkg().Path()))
}
