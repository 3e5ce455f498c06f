package main

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/spec"
)

var checkout = filepath.Join("..", "..")

// kinds says how a block of a page is checked, by what stands behind its first ```.
var kinds = map[string]func(block, *testing.T){
	"console":         (block).runs,      // commands that need no node; their output is exact
	"console cluster": (block).isParsed,  // TestPagesOnCluster runs them, on three nodes
	"console parsed":  (block).isParsed,  // what no test can do: programs, commands and flags exist
	"console demo":    (block).isParsed,  // TestPagesDemo runs it
	"console package": (block).isParsed,  // TestReleaseDeb of internal/test/systemdtest runs them
	"console repair":  (block).isParsed,  // TestAccidents runs them, after the accident of their section
	"yaml":            (block).isTree,    // a whole tree file, or a list of children
	"go":              (block).isExample, // lines of examples that compile
	"text":            (block).isPicture, // no commands
}

// block is what stands between two lines of ``` in a page.
type block struct {
	page string // from the module's folder
	line int
	kind string
	text string
}

func (b block) String() string { return fmt.Sprintf("%s:%d", b.page, b.line) }

// generatedPages are written by tests (package internal/test/reference). Only their links are checked here.
var generatedPages = []string{"api.md", "cli.md", "metrics.md", "settings.md", "tree-file.md"}

func isGenerated(page string) bool {
	return filepath.Dir(page) == "docs/reference" && slices.Contains(generatedPages, filepath.Base(page))
}

// pages returns the text of every page of the manual, by its path.
func pages(t *testing.T) map[string]string {
	t.Helper()
	texts := make(map[string]string)
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md", "examples/*.md"} {
		files, err := filepath.Glob(filepath.Join(checkout, pattern))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			page, _ := filepath.Rel(checkout, file)
			texts[page] = string(text)
		}
	}
	return texts
}

// blocksOf parts the blocks of a page from the rest of it.
func blocksOf(page, text string) (blocks []block, prose string) {
	var rest strings.Builder
	open := false
	number := 0
	for line := range strings.Lines(text) {
		number++
		kind, fence := strings.CutPrefix(strings.TrimSpace(line), "```")
		switch {
		case fence && !open:
			blocks, open = append(blocks, block{page: page, line: number, kind: kind}), true
		case fence:
			open = false
		case open:
			blocks[len(blocks)-1].text += line
		default:
			rest.WriteString(line)
		}
	}
	return blocks, rest.String()
}

// TestPages checks every block, command and link of the manual. Each page is a subtest.
func TestPages(t *testing.T) {
	for page, text := range pages(t) {
		t.Run(subtestName(page), func(t *testing.T) {
			blocks, prose := blocksOf(page, text)
			checkLinks(t, page, prose)
			if isGenerated(page) {
				return
			}
			checkMentions(t, page, prose)
			for _, b := range blocks {
				check, known := kinds[b.kind]
				if !known {
					t.Errorf("%v: no test checks blocks of kind %q; use one of %v", b, b.kind, slices.Sorted(maps.Keys(kinds)))
					continue
				}
				check(b, t)
			}
		})
	}
}

// subtestName turns docs/guides/logs.md into guides-logs.
func subtestName(page string) string {
	return strings.ReplaceAll(strings.TrimSuffix(strings.TrimPrefix(page, "docs/"), ".md"), "/", "-")
}

// call is a command of a block, with what the page shows of its output.
type call struct {
	node  string // whose prompt it is: n1$; empty is any
	text  string
	shows []string
}

var prompt = regexp.MustCompile(`^(n\d)?\$ (.*)$`)

func (b block) calls(t *testing.T) (calls []call) {
	t.Helper()
	for line := range strings.Lines(strings.ReplaceAll(b.text, "\\\n", "")) {
		line = strings.TrimRight(line, " \n")
		switch m := prompt.FindStringSubmatch(line); {
		case m != nil:
			calls = append(calls, call{node: m[1], text: m[2]})
		case len(calls) == 0:
			t.Fatalf("%v: it begins with no command", b)
		default:
			calls[len(calls)-1].shows = append(calls[len(calls)-1].shows, line)
		}
	}
	return calls
}

// fits: … stands for anything within a line, and alone for any lines.
func (c call) fits(printed string) bool {
	if len(c.shows) == 0 {
		return true
	}
	re := "^"
	for _, line := range c.shows {
		if strings.TrimSpace(line) == "…" {
			re += `(?:.*\n)*`
			continue
		}
		re += strings.ReplaceAll(regexp.QuoteMeta(line), "…", ".*") + "\n"
	}
	var lines []string
	for line := range strings.Lines(printed) {
		lines = append(lines, strings.TrimRight(line, " \n"))
	}
	return regexp.MustCompile(re + "$").MatchString(strings.TrimRight(strings.Join(lines, "\n"), "\n") + "\n")
}

// fails: the page shows an error of the program.
func (c call) fails() bool {
	return slices.ContainsFunc(c.shows, func(line string) bool { return strings.HasPrefix(line, "selfware-node: ") })
}

// offline are the commands that ask no node, be there one on this machine or not.
var offline = regexp.MustCompile(`^selfware-node (validate|import|schema|version|policy explain|simulate|explain --file) ?[^|&;<>]*$`)

func (b block) runs(t *testing.T) {
	for _, c := range b.calls(t) {
		if !offline.MatchString(c.text) {
			t.Errorf("%v: it may need a node, so it is of another kind: %s", b, c.text)
			continue
		}
		if r := runBinary(t, checkout, "", strings.Fields(c.text)[1:]...); r.code != 0 != c.fails() || !c.fits(r.out+r.err) {
			t.Errorf("%v: %s: exit code %d, and it prints\n%s%s", b, c.text, r.code, r.out, r.err)
		}
	}
}

func (b block) isParsed(t *testing.T) {
	for _, c := range b.calls(t) {
		for _, words := range commandsOf(c.text) {
			if err := exists(words); err != nil {
				t.Errorf("%v: %s: %v", b, c.text, err)
			}
		}
	}
}

// isTree: children alone are children of some tree.
func (b block) isTree(t *testing.T) {
	text := b.text
	if strings.HasPrefix(strings.TrimSpace(text), "-") {
		text = "name: some\nchildren:\n" + text
	}
	if _, err := spec.Parse(b.String(), []byte(text)); err != nil {
		t.Errorf("%v: %v", b, err)
	}
}

// isExample: a whole program compiles; of parts, each line is in an example.
func (b block) isExample(t *testing.T) {
	if strings.HasPrefix(b.text, "package main\n") {
		file := filepath.Join(t.TempDir(), "main.go")
		if err := os.WriteFile(file, []byte(b.text), 0o600); err != nil {
			t.Fatal(err)
		}
		build := exec.Command("go", "build", "-o", os.DevNull, file)
		build.Dir = checkout
		if out, err := build.CombinedOutput(); err != nil {
			t.Errorf("%v: %v\n%s", b, err, out)
		}
		return
	}
	compiled := make(map[string]bool)
	files, err := filepath.Glob(filepath.Join(checkout, "*/example*_test.go"))
	if err != nil || len(files) == 0 {
		t.Fatalf("there are no examples: %v", err)
	}
	for _, file := range append(files, filepath.Join(checkout, "examples/embedded/main.go")) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(text)) {
			compiled[strings.TrimSpace(line)] = true
		}
	}
	for line := range strings.Lines(b.text) {
		if line = strings.TrimSpace(line); line != "" && line != "..." && !compiled[line] {
			t.Errorf("%v: no example has the line %q", b, line)
		}
	}
}

func (b block) isPicture(t *testing.T) {
	if strings.Contains(b.text, "$ ") || strings.Contains(b.text, "selfware-node ") {
		t.Errorf("%v: it has commands: say that it is a console", b)
	}
}
