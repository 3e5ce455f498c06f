package main

import (
	"go/format"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

var (
	// checkPattern matches one check in a formatted file: a declaration, or an item of a list.
	checkPattern    = regexp.MustCompile(`(?m)^var _ .*\n(?:[\t}].*\n)*|^\t\{.*\n`)
	importPattern   = regexp.MustCompile(`(?m)^\t\w+ ".*"\n`)
	stringOrComment = regexp.MustCompile(`"(?:\\.|[^"\\\n])*"|//.*`)
)

// writeAdditions writes the file of a release into folder, without the checks that the other files there have.
func writeAdditions(folder, release, source string) error {
	target := filepath.Join(folder, "must_stay_"+release+"_test.go")
	files, err := filepath.Glob(filepath.Join(folder, "must_stay_*_test.go"))
	if err != nil {
		return err
	}
	known := make(map[string]bool)
	for _, file := range files {
		if file == target {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		for _, check := range checkPattern.FindAllString(string(text), -1) {
			known[collapseSpaces(check)] = true
		}
	}
	source = deleteMatches(source, checkPattern, func(check string) bool { return known[collapseSpaces(check)] })
	formatted, err := format.Source([]byte(deleteUnusedImports(source)))
	if err != nil {
		return err
	}
	return os.WriteFile(target, formatted, 0o644)
}

// collapseSpaces removes the alignment that gofmt has added, which depends on the neighbouring lines.
func collapseSpaces(text string) string { return strings.Join(strings.Fields(text), " ") }

func deleteUnusedImports(source string) string {
	code := stringOrComment.ReplaceAllString(source, "")
	return deleteMatches(source, importPattern, func(line string) bool {
		return !regexp.MustCompile(`\b` + strings.Fields(line)[0] + `\.[A-Z]`).MatchString(code)
	})
}

func deleteMatches(text string, pattern *regexp.Regexp, shouldDelete func(match string) bool) string {
	return pattern.ReplaceAllStringFunc(text, func(match string) string {
		if shouldDelete(match) {
			return ""
		}
		return match
	})
}
