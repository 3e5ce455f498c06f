package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/release"
	"github.com/selfware/selfware/internal/test/compat/frozen"
	"github.com/selfware/selfware/spec"
)

// releasedManual is the user docs of the previous release.
type releasedManual struct {
	root    string // the folder into which they are unpacked
	pages   map[string]string
	removed []string // what the changelog of this version has in backticks under "Before you upgrade"
}

// TestPagesOfPreviousRelease checks that the commands, tree files and Go programs in the user docs of the previous release
// still work. A name may be gone only if the changelog lists it with an upgrade step.
func TestPagesOfPreviousRelease(t *testing.T) {
	m := releasedManual{root: t.TempDir(), removed: namesInUpgradeSteps(t)}
	// The Go code in the guides is taken from the example tests of the packages.
	err := frozen.Unpack(checkout, m.root, "README.md", "docs", "examples", ":(glob)**/example_*test.go",
		":!docs/internals", ":!docs/architecture.md", ":!docs/images")
	if errors.Is(err, frozen.ErrNoHistory) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	m.pages = pagesIn(t, m.root)
	t.Run("blocks", m.checkBlocks)
	t.Run("flags", m.checkCommandReference)
	t.Run("tables", m.checkReferenceTables)
	t.Run("examples", m.checkExampleFiles)
	t.Run("programs", m.checkGoPrograms)
}

var codeSpan = regexp.MustCompile("`([^`\n]+)`")

func codeSpansIn(text string) (spans []string) {
	for _, match := range codeSpan.FindAllStringSubmatch(text, -1) {
		spans = append(spans, match[1])
	}
	return spans
}

func namesInUpgradeSteps(t *testing.T) []string {
	_, version, _ := strings.Cut(pages(t)["CHANGELOG.md"], "\n## "+release.Name(release.Level))
	version, _, _ = strings.Cut(version, "\n## ")
	_, steps, _ := strings.Cut(version, "\n### Before you upgrade\n")
	steps, _, _ = strings.Cut(steps, "\n### ")
	return codeSpansIn(steps)
}

// missingName matches the errors of the command line, of tree files, of the compiler and of checkReferenceTables that say which
// name is gone. One of its groups has the name.
var missingName = regexp.MustCompile(`unknown (?:command|key|name) "([^"]+)"|unknown flag ([\w-]+)|undefined: (\S+)|(?:no field or method|unknown field) (\w+)`)

// report fails the test for an error, unless the error is about missing names and the changelog lists all of them.
func (m releasedManual) report(t *testing.T, place string, err error) {
	t.Helper()
	if err == nil {
		return
	}
	matches := missingName.FindAllStringSubmatch(err.Error(), -1)
	isUnlisted := func(match []string) bool {
		name := strings.Join(match[1:], "")
		return !slices.ContainsFunc(m.removed, func(span string) bool { return span == name || strings.HasSuffix(span, "."+name) })
	}
	if len(matches) == 0 || slices.ContainsFunc(matches, isUnlisted) {
		t.Errorf("%s of version %s: %v\nKeep this working, or name what is gone in backticks under \"Before you upgrade\" in CHANGELOG.md.",
			place, release.Name(release.PreviousLevel), err)
	}
}

func (m releasedManual) checkBlocks(t *testing.T) {
	for page, text := range m.pages {
		blocks, prose := blocksOf(page, text)
		for _, b := range blocks {
			switch {
			case b.kind == "yaml":
				m.report(t, b.String(), b.parseTreeFile())
			case b.kind == "yaml compose":
				m.report(t, b.String(), b.validateComposeFile(t, m.pages))
			case strings.HasPrefix(b.kind, "console"):
				m.checkCalls(t, b)
			}
		}
		if isGenerated(page) {
			continue // its sentences have placeholders for commands
		}
		for _, match := range mentionedCommand.FindAllStringSubmatch(prose, -1) {
			for _, words := range splitCommands(match[1]) {
				m.report(t, page+": "+match[0], checkMentionedCommand(words))
			}
		}
	}
}

// checkCalls parses each command of a block, and runs those that need no node. It ignores their output, because text for
// people may change.
func (m releasedManual) checkCalls(t *testing.T, b block) {
	for _, c := range b.calls(t) {
		place := b.String() + ": " + c.text
		for _, words := range splitCommands(c.text) {
			if words[0] == "make" || strings.Contains(strings.Join(words, " "), "selfware-node ") {
				m.report(t, place, checkCommand(words))
			}
		}
		if b.kind == "console" && offlineCommand.MatchString(c.text) && !c.showsError() {
			m.report(t, place, runBinary(t, m.root, "", strings.Fields(c.text)[1:]...).failure())
		}
	}
}

var (
	// firstCell matches the first cell of each row of a table that begins with a name.
	firstCell   = regexp.MustCompile("(?m)^\\| `[^|]*")
	commonFlags = regexp.MustCompile(`(?m)^\[Common flags\].*`)
)

func namesInTables(text string) []string {
	return codeSpansIn(strings.Join(firstCell.FindAllString(text, -1), "\n"))
}

// checkCommandReference parses each command of the reference, alone and with each of its flags.
func (m releasedManual) checkCommandReference(t *testing.T) {
	const page = "docs/reference/cli.md"
	for _, section := range strings.Split(m.pages[page], "\n## ")[1:] {
		command, text, _ := strings.Cut(section, "\n")
		switch command {
		case "Common flags", "Exit codes":
			continue
		case "Global flags":
			command = "status"
		}
		lines := []string{"selfware-node " + command}
		for _, flag := range append(namesInTables(text), codeSpansIn(commonFlags.FindString(text))...) {
			if strings.HasPrefix(flag, "-") {
				lines = append(lines, lines[0]+" "+flag)
			}
		}
		for _, line := range lines {
			m.report(t, page+": "+line, checkMentionedCommand(strings.Fields(line)))
		}
	}
}

// checkReferenceTables looks for each key, route and metric in today's page, which other tests compare with the code. A key
// that several maps have must occur as often as before.
func (m releasedManual) checkReferenceTables(t *testing.T) {
	today := pages(t)
	for _, page := range []string{"docs/reference/tree-file.md", "docs/reference/api.md", "docs/reference/metrics.md"} {
		rows := make(map[string]int)
		for _, name := range namesInTables(today[page]) {
			rows[name]++
		}
		released := namesInTables(m.pages[page])
		if len(released) == 0 {
			t.Errorf("found no names in %s", page)
		}
		for _, name := range released {
			rows[name]--
			if rows[name] < 0 {
				m.report(t, page, fmt.Errorf("unknown name %q", name))
			}
		}
	}
}

// checkExampleFiles validates the tree files and the Compose files in examples/. It leaves out the plans for simulate.
func (m releasedManual) checkExampleFiles(t *testing.T) {
	for path, text := range exampleFiles(t, m.root) {
		switch {
		case strings.Contains(text, "\nservices:"):
			m.writeFile(t, filepath.Join(filepath.Dir(path), ".env"), envFileFor(text))
			m.report(t, path, runBinary(t, m.root, "", "validate", path).failure())
		case treeNameLine.MatchString(text):
			_, err := spec.Parse(path, []byte(text))
			m.report(t, path, err)
		}
	}
}

// checkGoPrograms compiles the programs of the pages, the examples of the packages and examples/. Their files are outside the
// module, so they cannot import its internal packages.
func (m releasedManual) checkGoPrograms(t *testing.T) {
	for page, text := range m.pages {
		blocks, _ := blocksOf(page, text)
		for _, b := range blocks {
			if b.kind == "go" && strings.HasPrefix(b.text, "package main\n") {
				m.writeFile(t, fmt.Sprintf("%s-%d/main.go", page, b.line), b.text)
			}
		}
	}
	for folder, files := range m.findGoPackages(t) {
		// "go list -export" compiles a package without linking it, and -e lists every error.
		compile := exec.CommandContext(t.Context(), "go", append([]string{"list", "-export", "-gcflags=-e"}, files...)...)
		compile.Dir = checkout
		if out, err := compile.CombinedOutput(); err != nil {
			m.report(t, folder, fmt.Errorf("%w\n%s", err, out))
		}
	}
}

// findGoPackages returns the Go files by their folder. It renames the example tests, so that they count as ordinary code.
func (m releasedManual) findGoPackages(t *testing.T) map[string][]string {
	packages := make(map[string][]string)
	err := fs.WalkDir(os.DirFS(m.root), ".", func(path string, _ fs.DirEntry, err error) error {
		file := filepath.Join(m.root, path)
		if stem, isTest := strings.CutSuffix(file, "_test.go"); isTest && strings.HasPrefix(filepath.Base(file), "example_") {
			file, err = stem+".go", os.Rename(file, stem+".go")
		}
		if strings.HasSuffix(file, ".go") && !strings.HasSuffix(file, "_test.go") {
			packages[filepath.Dir(path)] = append(packages[filepath.Dir(path)], file)
		}
		return err
	})
	if err != nil || len(packages) == 0 {
		t.Fatalf("found %d packages: %v", len(packages), err)
	}
	return packages
}

func (m releasedManual) writeFile(t *testing.T, name, text string) {
	file := filepath.Join(m.root, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}
