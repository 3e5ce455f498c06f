package problems

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/preview"
	"github.com/selfware/selfware/view"
)

var update = flag.Bool("update", false, "write what the scripts print into them")

// TestScripts plays testdata/*.txt. A line is a command of world.do, a comment, or, if it is indented,
// what the command before it must print.
func TestScripts(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.txt")
	if len(files) == 0 {
		t.Fatal("no scripts")
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			want, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			got := play(t, string(want))
			if *update {
				want, err = []byte(got), os.WriteFile(file, []byte(got), 0o644)
			}
			if err != nil || got != string(want) {
				t.Errorf("%v; with -update, git diff shows the difference from:\n%s", err, got)
			}
		})
	}
}

func play(t *testing.T, script string) string {
	var out strings.Builder
	w := newWorld(t)
	for line := range strings.Lines(script) {
		if line[0] == ' ' {
			continue
		}
		out.WriteString(line)
		switch line = strings.TrimSpace(line); {
		case line == "":
			w = newWorld(t) // each paragraph has a cluster of its own
		case line[0] != '#':
			for _, printed := range w.do(line) {
				fmt.Fprintf(&out, "  %s\n", printed)
			}
			w.check()
		}
	}
	return out.String()
}

// check has what holds for every list.
func (w *world) check() {
	o, down, ids := w.overview(), 0, map[string]bool{}
	for _, p := range o.Problems {
		if down += p.Down; ids[p.ID] || p.Headline == "" || len(p.Remedies) == 0 || p.Remedies[0].Command == "" {
			w.T.Errorf("listed twice, or without a headline or a command: %+v", p)
		}
		ids[p.ID] = true
	}
	if down != o.Children-o.Running {
		w.T.Errorf("the list explains %d children: %s", down, o.Sentence)
	}
}

func (w *world) list(whole bool) []string {
	o := w.overview()
	lines := []string{o.Sentence}
	for _, p := range o.Problems {
		if lines = append(lines, fmt.Sprintf("%s %s: %s", p.Severity, p.Kind, p.Headline)); !whole {
			continue
		}
		var commands []string
		for _, r := range p.Remedies {
			commands = append(commands, r.Command)
		}
		if p.Cause != "" {
			lines = append(lines, "  "+p.Cause)
		}
		if p.Culprit != "" {
			lines = append(lines, "  output of "+p.Culprit+" on "+p.Node)
		}
		lines = append(lines, "  "+strings.Join(commands, "; "))
	}
	return lines
}

func (w *world) preview(a view.Action) []string {
	_, before, _ := w.M.Hash()
	p, err := preview.DryRun(w.M, a, w.r.Tree, w.Clock)
	if _, after, _ := w.M.Hash(); after != before {
		w.T.Error("a dry run has changed the state")
	}
	if err != nil {
		return []string{"error: " + err.Error()}
	}
	lines := []string{fmt.Sprintf("%s [%s] %s (%s)", p.Question, p.Confirm, p.Sentence, p.Command)}
	for _, s := range p.Steps {
		lines = append(lines, strings.TrimSpace(fmt.Sprintf("%d %s %s %s", s.Round, s.Does, s.Path, strings.TrimSpace(s.Node+" "+s.Why))))
	}
	return lines
}

// TestEachKindHasAScriptAndIsDocumented reads the kinds from their source.
func TestEachKindHasAScriptAndIsDocumented(t *testing.T) {
	read := func(pattern string) (all string) {
		files, _ := filepath.Glob(pattern)
		for _, file := range files {
			text, _ := os.ReadFile(file)
			all += string(text)
		}
		if all == "" {
			t.Fatalf("cannot read %s", pattern)
		}
		return all
	}
	scripts, page := read("testdata/*.txt"), read("../../docs/reference/problems.md")
	for _, kind := range regexp.MustCompile(`Kind = "(\w+)"`).FindAllStringSubmatch(read("../../view/kinds.go"), -1) {
		if !strings.Contains(scripts, " "+kind[1]+": ") || !strings.Contains(page, "`"+kind[1]+"`") {
			t.Errorf("%s is in no script, or not in docs/reference/problems.md", kind[1])
		}
	}
}
