package spec

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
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
	`"\x41\u00e4\U0001F600\/\_\e"`:     "Aä😀/\u00a0\x1b",
	"|\n  a \n\n   b\t\n\n":            "a \n\n b\t\n",
	"|-\n  shop> \n":                   "shop> ",
	"|+ # note\n  a\n\n\n# note":       "a\n\n\n",
	"|\n  # text\n  \tb\n     \n":      "# text\n\tb\n   \n",
	"|2-\n    a\n  b":                  "  a\nb",
	"|\n\n  \n  a":                     "\n\na",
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
	alphabet := []rune("aaaa   \t\t\n\n:#-'\"\\,[]{}&*!|<<>?%ä\u00a0\u3000😀")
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
	"{run: [nc, db:80, -x], http://x: y, z}":            `{"run": ["nc", "db:80", "-x"], "http://x": "y", "z": ~}`,
	"[a: b, c]":                                         `[{"a": "b"}, "c"]`,
	"[0x1f, 0o17, 1_000, .5, 08, 1e3, 1.2.3, yes, '1']": `[0x1f, 0o17, 1_000, .5, 08, "1e3", "1.2.3", "yes", "1"]`,
	"- &k a: &v\n    b: 1\n- *k : *v":                   `[{"a": {"b": 1}}, {"a": {"b": 1}}]`,
	"- &m {a: 1, b: 2}\n- {<<: [*m], a: 3, '<<': 4}":    `[{"a": 1, "b": 2}, {"a": 3, "<<": 4, "b": 2}]`,
	"--- # note\na: 1\n...\n":                           `{"a": 1}`,
	"---\n---\na: 1\n---\n# note\n":                     `{"a": 1}`,
	"%YAML 1.1\n---\n? a\n: b":                          `{"a": "b"}`,
	"[0755, 12:30, 2024-01-02, True, <<, a:'b', {c:}]":  `[0755, "12:30", "2024-01-02", True, "<<", "a:'b'", {"c": ~}]`,
	"- &m {a: 1}\n- !!map\n  !!merge <<: *m":            `[{"a": 1}, {"a": 1}]`,
	"!!seq [!!str 1, !!int '0x1F', !!null '', !!str, !!binary aGk=, !!timestamp 2024-01-02]": `["1", 0x1F, ~, "", "hi", "2024-01-02"]`,
	"a: |\n  b\n  ": `{"a": "b\n"}`,
}

func TestStructure(t *testing.T) {
	for file, want := range structureExamples {
		if got := renderYAML(file); got != want {
			t.Errorf("%q is read as %s, want %s", file, got, want)
		}
	}
}

// checkYAMLErrors checks the position of each file's error, and a part of its message or hint.
func checkYAMLErrors(t *testing.T, examples [][3]string) {
	t.Helper()
	for _, e := range examples {
		if got := renderYAML(e[0]); !strings.HasPrefix(got, ":"+e[1]+": ") || !strings.Contains(got, e[2]) {
			t.Errorf("%q: got %s, want %s at %s", e[0], got, e[2], e[1])
		}
	}
}

func TestSyntaxErrorsHaveTheirPosition(t *testing.T) {
	checkYAMLErrors(t, [][3]string{
		{`ä: "C:\users\tom"`, "1:9", `write \\ for a backslash`},
		{`a: "\q"`, "1:5", `write \\ for a backslash`},
		{"a: b\nc:\u00a0d", "2:1", "this line has a no-break space"},
		{"a: b\n\n\n\n\nc\n", "6:1", "a key needs a colon"},
		{"ä: 'b\nc: d\n", "1:4", "a quote that is never closed"},
		{"a: [b,\n  c\n", "1:4", "a bracket that is never closed"},
		{"a: [\n\n", "1:5", "a bracket that is never closed"},
		{"a: %Y-%m", "1:4", "if it begins with punctuation"},
		{"a:\u00a0b\n\nc: d", "3:2", "a line before this one has a no-break space"},
		{"```yaml\na: b\n```", "1:1", "remove the lines with ```"},
		{"// note\n{\n  \"a\": 1\n}", "3:6", "a comment begins with #"},
		{"a: echo b: c", "1:10", "put a value in quotes if it has a colon"},
		{"a: [echo, ${B}]", "1:12", "put a value in quotes if it has a bracket"},
		{"a: ! grep b", "1:4", `the tag "!" is not supported`},
		{"a: !b c", "1:4", `the tag "!b" is not supported`},
		{"a: !!secret", "1:4", `the tag "!!secret" is not supported`},
		{"a: !!null b", "1:4", `cannot use "b" with the tag !!null`},
		{"a: !!binary /w==", "1:4", "with the tag !!binary"},
		{"a: &b [*b]", "1:8", "inside its own anchor"},
		{"a: &b {<<: *b}", "1:12", "inside its own anchor"},
		{"a\x00:\x00", "1:2", "UTF-16 without a byte order mark"},
		{"a: \uffff", "1:4", "U+FFFF"},
	})
}

// Version 0.8 read these. YAML does not allow them, or gives them another meaning.
func TestSpellingsOfEarlierVersionsGetAHint(t *testing.T) {
	checkYAMLErrors(t, [][3]string{
		{"{id:a}", "1:2", "write a space after the colon"},
		{`{a: b, run:"c: d"}`, "1:8", "write a space after the colon"},
		{"{e:[1]}", "1:4", "write a space after the colon"},
		{`{run: [a, encrypt:"b"]}`, "1:11", "write a space after the colon"},
		{"[x, db:]", "1:5", "ends with a colon; put it in quotes"},
		{"[cat, -]", "1:7", "write a dash in quotes"},
		{"[cat, - , x]", "1:7", "write a dash in quotes"},
		{"{run: echo a: b}", "1:13", "put a value in quotes"},
		{"{c: d]}", "1:6", "put a value in quotes"},
		{"{, a: b}", "1:2", "a comma too few or too many"},
		{"a: ,e", "1:4", "if it begins with punctuation"},
		{"a: ?", "1:4", "if it begins with punctuation"},
		{`a: "\ud83d\ude00"`, "1:7", `\U0001F600`},
		{"a: 'b\u0085c'", "1:6", `write it as "\u0085"`},
		{"# a\u2028b: c", "1:4", `write it as "\u2028"`},
		{"a: b\u2029", "1:5", `write it as "\u2029"`},
		{"a: 'b'#c", "1:7", "write a space before the #"},
		{"a:\n[b]\nc: d", "2:1", "indent a value further"},
		{"a:\n  -\n  b: 1", "3:3", "indent a value further"},
		{"a:\n  \t- b", "2:3", "indent with spaces"},
		{"a: &größe b", "1:7", "only ASCII characters"},
		{"a: &b {}\nc: !override *b", "2:14", "an alias cannot have a tag"},
		{"a: |\n    \n  #!/bin/sh\n  b\n", "4:3", "remove the spaces from the empty line"},
		{"a: |\n  b\n    ", "1:4", "the spaces at the end of the file"},
		{"a: |+\n  b\n  ", "1:4", "the spaces at the end of the file"},
	})
}

func TestUTF16WithAMarkIsRead(t *testing.T) {
	for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
		file, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String("a: ä😀\r\nb: c\r\n")
		if got := renderYAML(file); err != nil || got != `{"a": "ä😀", "b": "c"}` {
			t.Errorf("got %s, %v", got, err)
		}
	}
}

func TestDocumentsShareAnchorsAndLimits(t *testing.T) {
	documents, err := ReadDocuments("f", []byte("a: &a ! 1\n---\n---\nb: *a\nc: !x\nd: !x null\ne: !<tag:example.com,2000:e> f\n"), "!x")
	if err != nil || len(documents) != 2 {
		t.Fatalf("got %d documents, %v", len(documents), err)
	}
	want := []*Value{
		{Key: "b", Line: 4, Text: "1", IsText: true}, {Key: "c", Line: 5, IsNull: true, Tag: "!x"},
		{Key: "d", Line: 6, Text: "null", IsText: true, Tag: "!x"}, {Key: "e", Line: 7, Text: "f", IsText: true},
	}
	if got := documents[1].Items; !reflect.DeepEqual(got, want) {
		asJSON, _ := json.Marshal(got)
		t.Errorf("got %s", asJSON)
	}
	file := "a: &a " + strings.Repeat("x", MaxFile/10) + strings.Repeat("\n---\nb: *a", 10)
	if _, err := ReadDocuments("f", []byte(file)); err == nil || !strings.Contains(err.Error(), "with its aliases written out") {
		t.Errorf("got %v", err)
	}
}

func TestTooManyValuesAreRefusedWithoutParsing(t *testing.T) {
	words := strings.Repeat("x,", maxWrittenValues)
	for file, line := range map[string]int{
		strings.Repeat("-\n", maxWrittenValues+1):           maxWrittenValues + 1,
		strings.Repeat("a:\n", maxWrittenValues+1):          maxWrittenValues + 1,
		"a: [" + words + "]":                                1,
		"a: !!seq &b [" + words + "]":                       1,
		"[" + strings.Repeat("a: b,", maxWrittenValues/2+1): 1,
		"? {" + words + "}":                                 1,
		"&a a: |\n b\nc: [" + words + "]":                   3,
		"a\n--- [x, " + words + "]":                         2,
	} {
		var fault *Error
		allocations := testing.AllocsPerRun(1, func() { _, fault = readYAML(file) })
		if fault == nil || fault.Line != line || fault.Msg != "the file has more than 600000 values" || allocations > 100 {
			t.Errorf("%.20q: got %v after %v allocations", file, fault, allocations)
		}
	}
}

func TestCountValuesCountsNothingInsideTexts(t *testing.T) {
	const file = `children: &all # [a, b]
- id: a, b [c
    - d, [e
  &key run: |
    - a: [b, c]

    "
- {id: 'a'', [b', run: "\", [", "children": [{}, x,]}
after:
- "a
  - b: [c"
`
	if got := CountValues(file); got != 12 {
		t.Errorf("got %d values, want 12", got)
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
