package reference

import (
	"flag"
	"os"
	"regexp"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the pages of docs/reference")

// Page is a Markdown page that is being written.
type Page struct{ text strings.Builder }

// New begins a page with its title and the sentence that says what it lists.
func New(title, sentence string) *Page {
	p := &Page{}
	p.Add("# " + title)
	p.Add(sentence)
	return p
}

// Add writes a paragraph, a heading or a block.
func (p *Page) Add(block string) {
	if p.text.Len() > 0 {
		p.text.WriteByte('\n')
	}
	p.text.WriteString(strings.TrimRight(block, "\n") + "\n")
}

// Table writes a table; without rows it writes nothing.
func (p *Page) Table(head []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	var b strings.Builder
	line := func(cells []string) {
		for _, c := range cells {
			b.WriteString("| " + strings.ReplaceAll(strings.Join(strings.Fields(c), " "), "|", `\|`) + " ")
		}
		b.WriteString("|\n")
	}
	line(head)
	b.WriteString(strings.Repeat("|---", len(head)) + "|\n")
	for _, r := range rows {
		line(r)
	}
	p.Add(b.String())
}

// Check compares the page with a file; with -update it writes the file.
func (p *Page) Check(t *testing.T, file string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(file, []byte(p.text.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	headings := strings.ToLower(strings.ReplaceAll(p.text.String(), " ", "-"))
	for _, link := range anchors.FindAllStringSubmatch(p.text.String(), -1) {
		if !strings.Contains(headings, "#-"+link[1]+"\n") {
			t.Errorf("%s has no heading for the link %s", file, link[0])
		}
	}
	if is, _ := os.ReadFile(file); string(is) != p.text.String() {
		t.Errorf("%s is not what the code says: run this test with -update", file)
	}
}

// CheckSection compares the page with the section of a file that has the same heading; with -update it
// writes that section.
func (p *Page) CheckSection(t *testing.T, file string) {
	t.Helper()
	data, err := os.ReadFile(file)
	heading, _, _ := strings.Cut(p.text.String(), "\n")
	before, rest, found := strings.Cut(string(data), heading+"\n")
	if err != nil || !found {
		t.Fatalf("%s has no section %q: %v", file, heading, err)
	}
	if _, next, more := strings.Cut(rest, "\n## "); more {
		rest = "\n## " + next
	} else {
		rest = ""
	}
	want := before + p.text.String() + rest
	if *update {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if string(data) != want {
		t.Errorf("the section %q of %s is not what the code says: run this test with -update", heading, file)
	}
}

// anchors are links within a page.
var anchors = regexp.MustCompile(`\]\(#([^)]+)\)`)

// names are words of a text that stand for themselves: patterns with stars, flags, names with an
// underscore and what is assigned to them, manual pages, variables, signals.
var names = regexp.MustCompile(`[^\s(]*\*[^\s.,;:)]*|--[a-z][a-z-]*[a-z]|\$?\b[A-Za-z]+(?:_[A-Za-z]+)+(?:\(\d\)|=\w*)?|\b[a-z]+\(\d\)|\b[A-Z]{3,}=\w*|\bSIG[A-Z0-9]+\b`)

// Prose makes Markdown of a text of the program, which marks nothing but values in backquotes.
func Prose(text string) string {
	parts := strings.Split(text, "`")
	for i := 0; i < len(parts); i += 2 {
		parts[i] = names.ReplaceAllString(parts[i], "`$0`")
	}
	return strings.Join(parts, "`")
}
