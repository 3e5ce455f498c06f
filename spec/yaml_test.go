package spec

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"

	"github.com/goccy/go-yaml/token"
)

// renderYAML reads a document and returns it in flow style with all texts in quotes, or else its error.
func renderYAML(file string) string {
	text, fault := normalizeText([]byte(file))
	if fault != nil {
		return fault.Error()
	}
	root, fault := readYAML(text)
	if fault != nil {
		return fault.Error()
	}
	return renderNode(root)
}

func renderNode(n *node) string {
	var parts []string
	for _, item := range n.items {
		parts = append(parts, renderNode(item))
	}
	for _, p := range n.pairs {
		parts = append(parts, renderNode(p.key)+": "+renderNode(p.value))
	}
	switch n.typ {
	case nullValue:
		return "~"
	case bareValue:
		return n.text
	case listValue:
		return "[" + strings.Join(parts, ", ") + "]"
	case mapValue:
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return fmt.Sprintf("%q", n.text)
}

var scalarExamples = map[string]string{
	"old\tnew \t":                      "old\tnew",
	"\u00a0x\u3000":                    "\u00a0x\u3000",
	"a#b #c":                           "a#b",
	"one \n  two\n\n \n  - three":      "one two\n\n- three",
	"a\n  -b\n    c # d":               "a -b c",
	"cat <<<<a":                        "cat <<<<a",
	"|+\n\n":                           "\n",
	`"old` + "\t" + `new "`:            "old\tnew ",
	"' it''s\t\\n '":                   " it's\t\\n ",
	"'one \t\n \t two\n\n three'":      "one two\nthree",
	"\"one\\ \n two\\\n  three\"":      "one  twothree",
	`"\x41\u00e4\ud83d\ude00\/\_\e"`:   "Aä😀/\u00a0\x1b",
	"|\n  a \n\n   b\t\n\n":            "a \n\n b\t\n",
	"|-\n  shop> \n":                   "shop> ",
	"|+ # note\n  a\n\n\n# note":       "a\n\n\n",
	"|\n  # text\n  \tb\n     \n":      "# text\n\tb\n   \n",
	"|2-\n    a\n  b":                  "  a\nb",
	"|\n\n    \n  a":                   "\n\na",
	"|\n\n":                            "",
	">\n  a \n  b\n\n  c\n   d\n  e\n": "a  b\nc\n d\ne\n",
	">\n  a\n  b":                      "a b",
}

func TestScalarsKeepEveryCharacter(t *testing.T) {
	for written, want := range scalarExamples {
		for _, lineEnd := range []string{"\n", "\r\n", "\r"} {
			file := "\ufeffkey: " + strings.ReplaceAll(written, "\n", lineEnd)
			if got := renderYAML(file); got != fmt.Sprintf(`{"key": %q}`, want) {
				t.Errorf("%q is read as %s, want %q", file, got, want)
			}
		}
	}
}

// writeInEveryStyle returns the ways to write s as the value of a key that is not indented.
func writeInEveryStyle(s string) []string {
	asJSON, _ := json.Marshal(s)
	styles := []string{quoteYAML(s), string(asJSON), "|2-\n  " + strings.ReplaceAll(s, "\n", "\n  ")}
	if strings.HasSuffix(s, "\n") {
		styles[2] = "|2+\n  " + strings.ReplaceAll(s[:len(s)-1], "\n", "\n  ")
	}
	if strings.Contains(s, "\n") {
		return styles
	}
	styles = append(styles, ">2-\n  "+s, "'"+strings.ReplaceAll(s, "'", "''")+"'",
		`"`+strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(s)+`"`)
	if strings.HasPrefix(s, "a") && strings.HasSuffix(s, "a") && !strings.ContainsAny(s, ":#") {
		styles = append(styles, s)
	}
	return styles
}

func TestRandomTextsSurviveEveryStyle(t *testing.T) {
	alphabet := []rune("aaaa   \t\t\n\n:#-'\"\\,[]{}&*!|<<>?%ä\u0085\u00a0\u2028\u3000😀")
	random := rand.New(rand.NewPCG(1, 2))
	for range 3000 {
		chars := make([]rune, random.IntN(9))
		for i := range chars {
			chars[i] = alphabet[random.IntN(len(alphabet))]
		}
		for _, written := range writeInEveryStyle(string(chars)) {
			file := "key: " + written + "\nnext: 1\n"
			if got, want := renderYAML(file), fmt.Sprintf(`{"key": %q, "next": 1}`, string(chars)); got != want {
				t.Fatalf("%q is read as %s, want %s", file, got, want)
			}
		}
	}
}

var structureExamples = map[string]string{
	"a:\n- - b\n  -\n- c: 1\n  d:\ne: ~":                `{"a": [["b", ~], {"c": 1, "d": ~}], "e": ~}`,
	"a:\tb\n\t\n# note\n'c d' : [e,\n\tf # note\n,]":    `{"a": "b", "c d": ["e", "f"]}`,
	"{\n\t\"a\":[1,-2.5,true,null],\"b\":{}\n}":         `{"a": [1, -2.5, true, ~], "b": {}}`,
	"{run: [nc, db:80, -], http://x: y, z}":             `{"run": ["nc", "db:80", "-"], "http://x": "y", "z": ~}`,
	"[a: b, c]":                                         `[{"a": "b"}, "c"]`,
	"[0x1f, 0o17, 1_000, .5, 08, 1e3, 1.2.3, yes, '1']": `[0x1f, 0o17, 1_000, .5, "08", "1e3", "1.2.3", "yes", "1"]`,
	"- &k a: &v\n    b: 1\n- *k : *v":                   `[{"a": {"b": 1}}, {"a": {"b": 1}}]`,
	"- &m {a: 1, b: 2}\n- {<<: [*m], a: 3, '<<': 4}":    `[{"a": 1, "b": 2}, {"a": 3, "<<": 4, "b": 2}]`,
	"--- # note\na: 1\n...\n":                           `{"a": 1}`,

	// YAML does not allow these, or gives them another meaning. Versions 0.1 and 0.2 read them like this.
	`{id:a, run:"b: c, d"}`:     `{"id": "a", "run": "b: c, d"}`,
	"{, run: echo a: b, c: d]}": `{"run": "echo a: b", "c": "d]"}`,
	"a:\n[b,\nc]\nd:\n'e\nf'#g": `{"a": ["b", "c"], "d": "e f"}`,
	"a:\n  -\n  b: 1":           `{"a": [{"b": 1}]}`,
	"a:\n  \t- b\n  - c\nd: ,e": `{"a": ["b", "c"], "d": ",e"}`,
}

func TestStructure(t *testing.T) {
	for file, want := range structureExamples {
		if got := renderYAML(file); got != want {
			t.Errorf("%q is read as %s, want %s", file, got, want)
		}
	}
}

func TestSyntaxErrorsHaveTheirPosition(t *testing.T) {
	for file, want := range map[string]string{
		`ä: "C:\users\tom"`:    `1:4: \u does not begin a valid escape`,
		`a: "\xZZ"`:            `1:4: \x does not begin a valid escape`,
		`a: "\ude00"`:          `1:4: this text has an escape that stands for no character`,
		"a: b\nc:\u00a0d":      "2:1: non-map value is specified; this line has a no-break space",
		"a: b\n\n\n\n\nc\n":    "6:1: non-map value",
		"a:\t'b\t' c":          "1:9: value is not allowed",
		"a: 1\nb<<: {c: d}":    "2:1: the text here would not be read as it is written",
		"a: b\n  -c # d\n  -e": "1:4: this text continues after a comment",
		"\xff\xfea\x00:\x00":   "1:1: the file is in UTF-16",
	} {
		if got := strings.Replace(renderYAML(file), "cannot read this as YAML: ", "", 1); !strings.HasPrefix(got, ":"+want) {
			t.Errorf("%q: got %s, want %s", file, got, want)
		}
	}
}

func TestSkimmerRefusesLargeFiles(t *testing.T) {
	for _, c := range []struct{ file, want string }{
		{strings.Repeat("-\n", maxValues+1), ":1000001:1: the file has more than 1000000 values"},
		{"a: [" + strings.Repeat("x,", maxValues) + "]", "more than 1000000 values"},
		{strings.Repeat("[", MaxFile), "nested deeper"},
		{strings.Repeat("a: b\n", skimAbove), "at most 1000 keys"},
	} {
		if _, fault := skimYAML(c.file); fault == nil || !strings.Contains(fault.Error(), c.want) {
			t.Errorf("%.20q: got %v, want %s", c.file, fault, c.want)
		}
	}
}

func TestSkimmerCountsNothingInsideTexts(t *testing.T) {
	const file = `children: &all # [a, b]
- id: a, b [c
    - d, [e
  run: |
    - a: [b, c]

    "
- {id: 'a'', [b', run:"\", [", "children": [{}, x,]}
after:
- "a
  - b: [c"
`
	s := skimmer{text: file}
	if fault := s.skim(); fault != nil || s.values != 12 || len(s.children) != 4 {
		t.Errorf("got %d values, %d children and %v; want 12 and 4", s.values, len(s.children), fault)
	}
}

// The parser of the library takes quadratic time if it has to add the empty values itself.
func TestEmptyValuesAreAddedBeforeParsing(t *testing.T) {
	for file, want := range map[string]int{
		"-\n- a\n- -\n- b": 2, "a:\nb:\n  c:\n'd':\n- e": 2, "&k a:\n*k :\n&l b: c": 2, "{a, b:, c: d, e: [f, g], *h}": 3,
	} {
		tokens, _ := new(tokenGuard).tokenize(file)
		got := 0
		for _, tk := range addEmptyValues(tokens) {
			if tk.Type == token.ImplicitNullType {
				got++
			}
		}
		if got != want {
			t.Errorf("%q gets %d empty values, want %d", file, got, want)
		}
	}
}

func TestAllocationsGrowLinearly(t *testing.T) {
	for name, makeFile := range map[string]func(int) string{
		"blank lines after a block": func(n int) string { return "a: |\n  b" + strings.Repeat("\n", n) + "c: d" },
		"items below a long key":    func(n int) string { return strings.Repeat("k", 10*n) + ":\n" + strings.Repeat("- a\n", n) },
	} {
		allocated := func(n int) uint64 {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			if _, fault := readYAML(makeFile(n)); fault != nil {
				t.Fatalf("%s: %v", name, fault)
			}
			runtime.ReadMemStats(&after)
			return after.TotalAlloc - before.TotalAlloc
		}
		if small, large := allocated(1000), allocated(4000); large > 8*small+1<<20 {
			t.Errorf("%s: %d bytes for 1000, but %d for 4000", name, small, large)
		}
	}
}

// FuzzYAML looks for panics, and for errors without a position.
func FuzzYAML(f *testing.F) {
	for written := range scalarExamples {
		f.Add("key: " + written)
	}
	for file := range structureExamples {
		f.Add(file)
	}
	f.Fuzz(func(t *testing.T, file string) {
		if _, err := ReadDocument("fuzz.yaml", []byte(file)); err != nil {
			checkErrors(t, err)
		}
	})
}
