package guide

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
)

// Section is the text under one heading of a page.
type Section struct {
	t          testing.TB
	name, text string
}

// Read returns the section under a second-level heading of a page in docs/guides.
func Read(t testing.TB, page, heading string) Section {
	t.Helper()
	whole, err := os.ReadFile(filepath.Join(lab.Root(), "docs", "guides", page))
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(whole), "\n## "+heading+"\n")
	text, _, _ = strings.Cut(text, "\n## ")
	return Section{t: t, name: page + ", " + strconv.Quote(heading), text: text}
}

// Command is a command line that the reader of a page types.
type Command struct {
	// Machine is 0 for the prompts "n1$" and "$", 1 for "n2$", and so on.
	Machine int
	Line    string
	// Output has the lines that the page shows below the command.
	Output string
}

var (
	fencedBlock = regexp.MustCompile("(?ms)^```([a-z ]+)\n(.*?)^```")
	commandLine = regexp.MustCompile(`(?m)^(?:n([1-9]))?\$ (.*)$`)
)

// packageVersion is the version of the packages that the tests build. The pages write VERSION in its place.
const packageVersion = "1.0.0"

// Commands returns the commands in the console blocks of one kind, such as "package". It fails the test if there are none.
func (s Section) Commands(kind string) []Command {
	s.t.Helper()
	return slices.Concat(s.CommandsByBlock(kind)...)
}

// CommandsByBlock is like Commands, with one list for each block. A test that acts between two blocks then needs no change
// when a block gains or loses a command.
func (s Section) CommandsByBlock(kind string) (blocks [][]Command) {
	s.t.Helper()
	for _, block := range s.findBlocks("console " + kind) {
		if commands := parseCommands(block); len(commands) > 0 {
			blocks = append(blocks, commands)
		}
	}
	if len(blocks) == 0 {
		s.t.Fatalf("%s has no commands of the kind %q", s.name, kind)
	}
	return blocks
}

func parseCommands(block string) (commands []Command) {
	outputs := commandLine.Split(block, -1)[1:]
	for i, found := range commandLine.FindAllStringSubmatch(block, -1) {
		number, _ := strconv.Atoi(found[1]) // 0 if the prompt names no machine
		commands = append(commands, Command{Machine: max(number-1, 0), Line: strings.ReplaceAll(found[2], "_VERSION_", "_"+packageVersion+"_"), Output: outputs[i]})
	}
	return commands
}

// File returns the YAML block whose first line is a comment with this file name. It fails the test if there is none.
func (s Section) File(name string) string {
	s.t.Helper()
	for _, block := range append(s.findBlocks("yaml"), s.findBlocks("yaml compose")...) {
		if strings.HasPrefix(block, "# "+name+"\n") {
			return block
		}
	}
	s.t.Fatalf("%s has no file %s", s.name, name)
	return ""
}

func (s Section) findBlocks(kind string) (blocks []string) {
	for _, found := range fencedBlock.FindAllStringSubmatch(s.text, -1) {
		if found[1] == kind {
			blocks = append(blocks, found[2])
		}
	}
	return blocks
}
