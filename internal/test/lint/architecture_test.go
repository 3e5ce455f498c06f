package lint

import (
	"fmt"
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	span = regexp.MustCompile("`([^`]+)`")
	name = regexp.MustCompile(`^(?:\w+\.)?([A-Za-z]\w*)$`)
)

// TestArchitectureNames: a file that docs/architecture.md names is there, and declares what
// the same sentence or cell names after it.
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

// TestArchitectureShowsTheLayers checks that the tree of folders in docs/architecture.md is the list that the imports follow.
func TestArchitectureShowsTheLayers(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(moduleRoot(t), "docs", "architecture.md"))
	if err != nil {
		t.Fatal(err)
	}
	var shown, want []string
	for _, m := range regexp.MustCompile(`(?m)^ ?(\d+)  ([\w/-]+)`).FindAllStringSubmatch(string(text), -1) {
		shown = append(shown, m[1]+" "+m[2])
	}
	for i, folders := range layers {
		for _, folder := range folders {
			want = append(want, fmt.Sprint(i+1, " ", folder))
		}
	}
	slices.Sort(shown)
	slices.Sort(want)
	if !slices.Equal(shown, want) {
		t.Errorf("the page shows\n%q\nand the layers are\n%q", shown, want)
	}
}
