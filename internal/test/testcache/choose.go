package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A package always runs if its test binary contains a package of ours that imports os/exec. These two do not count:
//
//   - need only looks for programs. The test that then starts them imports os/exec too.
//   - journal runs journalctl only for the doctor and for bundles, whose packages import os/exec too.
var harmlessImporters = []string{"internal/test/need", "internal/base/journal"}

// A package always runs if its own code or its tests start a program in another way, or use the machine's kernel, users,
// sockets or files.
var usesMachine = regexp.MustCompile(`os\.StartProcess\(|syscall\.(Fork)?Exec\(|need\.(Root|Program)\(|` +
	`"golang\.org/x/sys/unix"|"os/user"|/internal/test/loopback"|httptest\.New\w*Server\(|net\.Listen\w*\(|os\.\w+\("/`)

// A package always runs if its tests read a file before the first test begins: in init, TestMain or a variable's value.
var readsFile = regexp.MustCompile(`os\.(Open|Read|Stat|Lstat|DirFS)|filepath\.(Glob|Walk)`)

// listedPackage has the fields that we need from "go list -json".
type listedPackage struct {
	ImportPath, Dir string
	Imports, Deps   []string
	Module          struct {
		Path string
		Main bool
	}
}

// dividePackages returns those of the packages that have tests: first the ones whose results may come from the cache, and then
// the ones that must always run.
func dividePackages(dir string, patterns []string) (cached, uncached []string, err error) {
	all, err := listPackages(dir, patterns)
	if err != nil {
		return nil, nil, err
	}
	startsPrograms := make(map[string]bool)
	for _, p := range all {
		path, _, _ := strings.Cut(p.ImportPath, " ") // a package that is compiled for a test is listed as "PATH [TEST]"
		isHarmless := slices.Contains(harmlessImporters, strings.TrimPrefix(path, p.Module.Path+"/"))
		startsPrograms[p.ImportPath] = p.Module.Main && !isHarmless && slices.Contains(p.Imports, "os/exec")
	}
	for _, p := range all {
		path, isTestBinary := strings.CutSuffix(p.ImportPath, ".test")
		if !isTestBinary {
			continue
		}
		hasSign, err := hasHiddenInput(p.Dir)
		if err != nil {
			return nil, nil, err
		}
		if hasSign || slices.ContainsFunc(p.Deps, func(dep string) bool { return startsPrograms[dep] }) {
			uncached = append(uncached, path)
		} else {
			cached = append(cached, path)
		}
	}
	return cached, uncached, nil
}

// listPackages returns the packages that match the patterns, their test binaries, and all that these import.
func listPackages(dir string, patterns []string) (all []listedPackage, err error) {
	cmd := exec.Command("go", append([]string{"list", "-deps", "-test", "-json=ImportPath,Dir,Imports,Deps,Module"}, patterns...)...)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("cannot list the packages: %w", err)
	}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var p listedPackage
		if err := decoder.Decode(&p); err != nil {
			return nil, fmt.Errorf("cannot read the list of packages: %w", err)
		}
		all = append(all, p)
	}
	return all, nil
}

// hasHiddenInput reports whether a Go file in the folder matches usesMachine, or reads a file too early.
func hasHiddenInput(dir string) (bool, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return false, err
	}
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) != ".go" {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			return false, err
		}
		if usesMachine.Match(text) || readsFile.Match(text) && readsFileBeforeTests(text) {
			return true, nil
		}
	}
	return false, nil
}

func readsFileBeforeTests(text []byte) bool {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", text, parser.SkipObjectResolution)
	if err != nil {
		return true // go test will report it
	}
	return slices.ContainsFunc(file.Decls, func(d ast.Decl) bool {
		if f, ok := d.(*ast.FuncDecl); ok && f.Name.Name != "init" && f.Name.Name != "TestMain" {
			return false
		}
		return readsFile.Match(text[files.Position(d.Pos()).Offset:files.Position(d.End()).Offset])
	})
}
