package cli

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

// blockChecks has the check for each kind of fenced block. The kind is the text after the opening ```.
var blockChecks = map[string]func(block, *testing.T){
	"console":          (block).runOfflineCommands, // commands that need no node; the output must match
	"console cluster":  (block).checkCommandsExist, // TestPagesOnCluster runs them, on three nodes
	"console parsed":   (block).checkCommandsExist, // not run; the programs, commands and flags must exist
	"console demo":     (block).checkCommandsExist, // TestPagesDemo runs it
	"console compose":  (block).checkCommandsExist, // TestCompose of internal/test/e2e runs them
	"console package":  (block).checkCommandsExist, // TestReleaseDeb of internal/test/systemdtest runs them
	"console machines": (block).checkCommandsExist, // TestFirstSite of internal/test/machinetest runs them
	"console repair":   (block).checkCommandsExist, // TestAccidents runs them, after the accident of their section
	"console tutorial": (block).checkCommandsExist, // TestPagesTutorial runs them
	"yaml":             (block).checkTreeFile,      // a whole tree file, or a list of children
	"yaml compose":     (block).checkComposeFile,   // additions to the project of the guide to Compose
	"go":               (block).checkGoCode,        // a whole program, or lines from examples that compile
	"text":             (block).checkHasNoCommands, // a diagram or other text without commands
}

// block is a fenced code block of a page.
type block struct {
	page string // relative to the checkout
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
func pages(t *testing.T) map[string]string { return pagesIn(t, checkout) }

func pagesIn(t *testing.T, root string) map[string]string {
	t.Helper()
	texts := make(map[string]string)
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md", "examples/*.md"} {
		files, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			page, _ := filepath.Rel(root, file)
			texts[page] = string(text)
		}
	}
	return texts
}

// blocksOf splits a page into its fenced blocks and the remaining prose.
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
				check, known := blockChecks[b.kind]
				if !known {
					t.Errorf("%v: no test checks blocks of kind %q; use one of %v", b, b.kind, slices.Sorted(maps.Keys(blockChecks)))
					continue
				}
				check(b, t)
			}
		})
	}
}

// subtestName turns docs/guides/https.md into guides-https.
func subtestName(page string) string {
	return strings.ReplaceAll(strings.TrimSuffix(strings.TrimPrefix(page, "docs/"), ".md"), "/", "-")
}

// call is one command of a console block, with the output that the page shows for it.
type call struct {
	node  string // from the prompt, such as n1 for "n1$"; empty means any node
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
			t.Fatalf("%v: the block does not begin with a command", b)
		default:
			calls[len(calls)-1].shows = append(calls[len(calls)-1].shows, line)
		}
	}
	return calls
}

// matchesOutput reports whether printed is the output that the page shows. Within a line, … matches any
// text. On a line of its own, it matches any number of lines. If the page shows no output, anything matches.
func (c call) matchesOutput(printed string) bool {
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

// showsError reports whether the page shows an error message, in which case the command must fail.
func (c call) showsError() bool {
	return slices.ContainsFunc(c.shows, func(line string) bool { return strings.HasPrefix(line, "selfware-node: ") })
}

// offlineCommand matches the commands that never contact a node, even if one runs on this machine.
var offlineCommand = regexp.MustCompile(`^selfware-node (validate|import|schema|version|policy explain|simulate|explain --file) ?[^|&;<>]*$`)

func (b block) runOfflineCommands(t *testing.T) {
	for _, c := range b.calls(t) {
		if !offlineCommand.MatchString(c.text) {
			t.Errorf("%v: this command may need a node; use a block of kind \"console cluster\": %s", b, c.text)
			continue
		}
		if r := runBinary(t, checkout, "", strings.Fields(c.text)[1:]...); r.code != 0 != c.showsError() || !c.matchesOutput(r.out+r.err) {
			t.Errorf("%v: %s: exit code %d, and it prints\n%s%s", b, c.text, r.code, r.out, r.err)
		}
	}
}

func (b block) checkCommandsExist(t *testing.T) {
	for _, c := range b.calls(t) {
		for _, words := range splitCommands(c.text) {
			if err := checkCommand(words); err != nil {
				t.Errorf("%v: %s: %v", b, c.text, err)
			}
		}
	}
}

func (b block) checkTreeFile(t *testing.T) {
	if err := b.parseTreeFile(); err != nil {
		t.Errorf("%v: %v", b, err)
	}
}

// parseTreeFile parses the block as a tree file. A bare list of children is first wrapped in a tree.
func (b block) parseTreeFile() error {
	text := b.text
	if strings.HasPrefix(strings.TrimSpace(text), "-") {
		text = "name: some\nchildren:\n" + text
	}
	_, err := spec.Parse(b.String(), []byte(text))
	return err
}

func (b block) checkComposeFile(t *testing.T) {
	if err := b.validateComposeFile(t, pages(t)); err != nil {
		t.Errorf("%v: %v", b, err)
	}
}

// validateComposeFile validates the block together with the first block of the guide to Compose, or of its own page if that
// has a compose.yaml.
func (b block) validateComposeFile(t *testing.T, manual map[string]string) error {
	page := "docs/guides/docker-compose.md"
	if strings.Contains(manual[b.page], "```yaml compose\n# compose.yaml\n") {
		page = b.page
	}
	blocks, _ := blocksOf(page, manual[page])
	files := map[string]string{"compose.yaml": blocks[0].text, "compose.selfware.yaml": b.text, "backup.sh": ""}
	files[".env"] = envFileFor(blocks[0].text + b.text)
	folder := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return runBinary(t, folder, "", "validate", "-p", "shop", "compose.yaml").failure()
}

// envFileFor returns a file .env that sets each variable of a Compose file.
func envFileFor(composeFile string) (text string) {
	for _, match := range regexp.MustCompile(`\$\{(\w+)\}`).FindAllStringSubmatch(composeFile, -1) {
		text += match[1] + "=example\n"
	}
	return text
}

// failure returns nil if the command has succeeded, and otherwise an error with its output.
func (r result) failure() error {
	if r.code == 0 {
		return nil
	}
	return fmt.Errorf("exit code %d:\n%s%s", r.code, r.out, r.err)
}

// checkGoCode compiles the block if it is a whole program. Otherwise each of its lines must occur in an
// example that is compiled.
func (b block) checkGoCode(t *testing.T) {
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

func (b block) checkHasNoCommands(t *testing.T) {
	if strings.Contains(b.text, "$ ") || strings.Contains(b.text, "selfware-node ") {
		t.Errorf("%v: a text block must not contain commands; use a console block", b)
	}
}
