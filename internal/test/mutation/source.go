package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	_ "embed"

	"github.com/selfware/selfware/internal/test/patch"
)

//go:embed switch.go.txt
var switchSource string

// pkg is a package whose faults are made.
type pkg struct {
	folder string // relative to the module
	fset   *token.FileSet
	info   types.Info
	count  int // of mutants, with those of the packages before
}

// source is one of its files.
type source struct {
	name string
	text string
	file *ast.File
}

// edit replaces cut bytes at a place. Of those at one place rank decides: what closes
// comes before what opens, and what is further out is outside.
type edit struct {
	at, cut, rank int
	text          string
}

// instrument makes all mutants of the packages in some folders, and in dir the overlay for go
// build that has them: each is there, behind a switch.
func instrument(folders []string, dir string) (mutants []mutant, overlay string, err error) {
	texts := make(map[string]string)
	var switches []string
	for _, folder := range folders {
		p := &pkg{folder: folder, fset: token.NewFileSet(), info: types.Info{Types: make(map[ast.Expr]types.TypeAndValue)}, count: len(mutants)}
		sources, err := p.load()
		if err != nil {
			return nil, "", err
		}
		for _, s := range sources {
			f := &finder{source: s, pkg: p}
			for _, d := range s.file.Decls {
				if fn, ok := d.(*ast.FuncDecl); ok {
					f.function(fn)
				}
			}
			p.count += len(f.mutants)
			mutants = append(mutants, f.mutants...)
			texts[filepath.Join(folder, s.name)] = f.edited()
		}
		at := filepath.Join(folder, "mutants.go")
		texts[at] = strings.Replace(switchSource, "package core", "package "+sources[0].file.Name.Name, 1)
		switches = append(switches, at)
	}
	for _, at := range switches {
		texts[at] = strings.Replace(texts[at], "MUTANTS", fmt.Sprint(len(mutants)), 1)
	}
	module, err := filepath.Abs(".")
	if err == nil {
		overlay, err = patch.Write(module, dir, nil, texts)
	}
	return mutants, overlay, err
}

// load reads the package and checks its types.
func (c *pkg) load() ([]*source, error) {
	names, err := filepath.Glob(filepath.Join(c.folder, "*.go"))
	if err != nil {
		return nil, err
	}
	var sources []*source
	var files []*ast.File
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		file, err := parser.ParseFile(c.fset, name, text, parser.ParseComments)
		if err != nil {
			return nil, err
		}
		sources = append(sources, &source{filepath.Base(name), string(text), file})
		files = append(files, file)
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("there is no package in %s", c.folder)
	}
	if err := findGo(); err != nil {
		return nil, err
	}
	conf := types.Config{Importer: importer.ForCompiler(c.fset, "source", nil)}
	_, err = conf.Check(c.folder, c.fset, files, &c.info)
	return sources, err
}

// findGo sets where Go's own packages are, which a binary built with -trimpath does not know.
var findGo = sync.OnceValue(func() error {
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return fmt.Errorf("cannot find Go's own packages: %w", err)
	}
	build.Default.GOROOT = strings.TrimSpace(string(root))
	return nil
})

func (f *finder) offset(p token.Pos) int { return f.pkg.fset.Position(p).Offset }

// wrap puts text before and after a node.
func (f *finder) wrap(n ast.Node, before, after string) {
	rank := len(f.edits) + 1
	f.edits = append(f.edits, edit{at: f.offset(n.Pos()), rank: rank, text: before}, edit{at: f.offset(n.End()), rank: -rank, text: after})
}

// edited gives the file with its mutants.
func (f *finder) edited() string {
	slices.SortStableFunc(f.edits, func(a, b edit) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.rank, b.rank)) })
	var b strings.Builder
	at := 0
	for _, e := range f.edits {
		b.WriteString(f.text[at:e.at])
		b.WriteString(e.text)
		at = e.at + e.cut
	}
	b.WriteString(f.text[at:])
	return b.String()
}
