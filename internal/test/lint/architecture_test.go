package lint

import (
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	span = regexp.MustCompile("`([^`]+)`")
	name = regexp.MustCompile(`^(?:\w+\.)?([A-Za-z]\w*)$`)
	// topFolder matches the folder of a file at the top of the module, or directly below internal.
	topFolder = regexp.MustCompile(`^(internal/)?[^/]+`)
)

// TestArchitectureNames: a file that docs/architecture.md names is there, and declares what
// the same sentence or cell names after it. All packages of the product are named.
func TestArchitectureNames(t *testing.T) {
	root := moduleRoot(t)
	src, err := load(root)
	if err != nil {
		t.Fatal(err)
	}
	declared := make(map[string]map[string]bool) // by file
	for _, s := range src.sources {
		declared[s.path] = make(map[string]bool)
		for _, d := range s.file.Decls {
			for _, id := range declares(d) {
				declared[s.path][id.Name] = true
			}
		}
	}
	text, err := os.ReadFile(filepath.Join(root, "docs", "architecture.md"))
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for _, part := range regexp.MustCompile(`[|.] |\n`).Split(string(text), -1) {
		file := ""
		for _, m := range span.FindAllStringSubmatch(part, -1) {
			if strings.HasSuffix(m[1], ".go") && !strings.Contains(m[1], "*") {
				if file = m[1]; declared[file] == nil {
					t.Errorf("there is no file %s", file)
				}
				continue
			}
			if n := name.FindStringSubmatch(m[1]); n != nil && file != "" {
				if found++; !declared[file][n[1]] {
					t.Errorf("%s has no %s", file, m[1])
				}
			}
		}
	}
	if found < 20 {
		t.Errorf("it names %d functions and types", found)
	}
	for _, folder := range src.folders() {
		if !within(folder, "internal", "jepsen-lite", "examples", "cmd") && !strings.Contains(string(text), "`"+folder+"`") {
			t.Errorf("it does not name package %s", folder)
		}
	}
}

// declares gives the names of functions, methods, types, constants and variables.
func declares(d ast.Decl) (ids []*ast.Ident) {
	switch d := d.(type) {
	case *ast.FuncDecl:
		return []*ast.Ident{d.Name}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				ids = append(ids, spec.Name)
			case *ast.ValueSpec:
				ids = append(ids, spec.Names...)
			}
		}
	}
	return ids
}

// TestMapNamesEveryFolder checks the map in CONTRIBUTING.md against the folders that have Go files.
func TestMapNamesEveryFolder(t *testing.T) {
	root := moduleRoot(t)
	src, err := load(root)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(root, "CONTRIBUTING.md"))
	if err != nil {
		t.Fatal(err)
	}
	folders := make(map[string]bool)
	for _, s := range src.sources {
		folders[topFolder.FindString(s.path)] = true
	}
	for folder := range folders {
		if !strings.Contains(string(text), "`"+folder+"`") {
			t.Errorf("the map in CONTRIBUTING.md lacks the folder %s", folder)
		}
	}
}
