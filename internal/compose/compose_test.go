package compose

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/selfware/selfware/internal/syntax/composeenv"
)

func readFile(path string) (string, error) {
	data, err := os.ReadFile(path)
	return string(data), err
}

func writeFile(t *testing.T, path, text string) {
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func loadFile(t *testing.T, path string, env map[string]string) (*Project, error) {
	text, err := readFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return Load(Input{Dir: filepath.Dir(path), Name: filepath.Base(path), Text: text, ReadFile: readFile, LookUpEnv: composeenv.FromMap(env)})
}

// TestScripts runs the files in testdata. "write FILE" makes a file. "load FILE NAME=VALUE…" does that too
// if it has a text, and prints the project for that environment.
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, script string) {
		dir := t.TempDir()
		datadriven.RunTest(t, script, func(t *testing.T, d *datadriven.TestData) string {
			path := filepath.Join(dir, d.CmdArgs[0].Key)
			if d.Input != "" {
				writeFile(t, path, d.Input+"\n")
			}
			if d.Cmd == "write" {
				return ""
			}
			env := make(map[string]string)
			for _, arg := range d.CmdArgs[1:] {
				env[arg.Key] = strings.Join(arg.Vals, ",")
			}
			p, err := loadFile(t, path, env)
			if err != nil {
				return "error: " + strings.ReplaceAll(err.Error(), dir, "DIR")
			}
			return strings.ReplaceAll(formatProject(p), dir, "DIR")
		})
	})
}

func formatProject(p *Project) string {
	lines := []string{fmt.Sprintf("name %q, files %v", p.Name, p.Files)}
	for _, problem := range p.Problems {
		lines = append(lines, "problem: "+problem.What+": "+problem.Why)
	}
	for _, s := range p.Services {
		lines = append(lines, fmt.Sprintf("%s: %s", s.Name, formatValue(s.Settings.withoutKey("environment").withoutKey("env_file"))))
		add := func(format string, args ...any) { lines = append(lines, "  "+fmt.Sprintf(format, args...)) }
		if s.Err != nil {
			add("error: %v", s.Err)
		}
		if !s.IsEnabled {
			add("disabled")
		}
		for _, v := range s.Environment {
			if v.IsInherited {
				add("inherits %s", v.Name)
			} else {
				add("%s=%s", v.Name, v.Value)
			}
		}
		for _, f := range s.EnvFiles {
			for _, e := range f.Entries {
				add("%s: %s=%s", f.Path, e.Name, e.Value)
			}
		}
		for _, m := range s.Mounts {
			add("mounts %s at %s", m.Source, m.Target)
		}
	}
	return strings.Join(lines, "\n")
}

func formatValue(v *Value) string {
	var items []string
	for _, item := range v.Items {
		items = append(items, strings.TrimPrefix(item.Key+": "+formatValue(item), ": "))
	}
	switch {
	case v.IsList:
		return "[" + strings.Join(items, ", ") + "]"
	case v.IsMap:
		return "{" + strings.Join(items, ", ") + "}"
	case v.IsNull:
		return "null"
	}
	return cmp.Or(v.Text, `""`)
}

func TestSplitCommand(t *testing.T) {
	for text, want := range map[string][]string{
		" a\t'b c'\n\"d\"e '' ": {"a", "b c", "de", ""},
		`a\ b "c\n\"" 'd\n'`:    {"a b", `cn"`, `d\n`},
		"a $(b 'c') `d; e`":     {"a", "$(b 'c')", "`d; e`"},
		`sh -c "a && (b)" #c`:   {"sh", "-c", "a && (b)", "#c"},
		"a b;c":                 {"a", "b"},
		"a 2>&1":                {"a"},
		"a 'b":                  nil,
		"a 1) b; 2) c":          {"a", "1) b; 2)", "c"},
		"a b)":                  nil,
		"a $(b (c)":             nil,
		"a $((1+2))":            nil,
		"a (b)":                 nil,
		`a \`:                   nil,
	} {
		if got := splitCommand(text); !slices.Equal(got.Words, want) || (got.Err != nil) != (want == nil) {
			t.Errorf("%q gives %q, %v; want %q", text, got.Words, got.Err, want)
		}
	}
}

func TestSplitCommandSaysWhatItDrops(t *testing.T) {
	for text, want := range map[string]string{"a 'b;'": "", "ä ö; b": ";", "ä 2>&1": ">", "|": "|", `a \&<b`: "<"} {
		if got := splitCommand(text); got.IgnoredFrom != want || got.Err != nil {
			t.Errorf("%q is cut at %q, %v; want %q", text, got.IgnoredFrom, got.Err, want)
		}
	}
	if err := splitCommand(strings.Repeat("x", 4<<20)).Err; err == nil {
		t.Error("a command of 4 MiB is accepted")
	}
}

func TestSmallFilesCannotMultiplyTheWork(t *testing.T) {
	repeat := func(n int, format string) (text string) {
		for i := range n {
			text += strings.NewReplacer("THIS", fmt.Sprint(i), "NEXT", fmt.Sprint(i+1)).Replace(format)
		}
		return text
	}
	long := strings.Repeat("x", 50_000)
	includes := map[string]string{"compose.yaml": "include: [0.yaml]", "10.yaml": "services: {}"}
	for i := range 10 {
		includes[fmt.Sprint(i, ".yaml")] = fmt.Sprintf("include: [%s]\n# %s", repeat(10, fmt.Sprint(i+1, ".yaml, ")), long)
	}
	for name, files := range map[string]map[string]string{
		"includes":  includes,
		"extends":   {"compose.yaml": "services:\n  base: {command: " + long + "}\n" + repeat(200, "  sTHIS: {extends: base}\n")},
		"variables": {"compose.yaml": "services: {a: {command: [" + repeat(200, "$A, ") + "]}}", ".env": "A=" + long},
		"env files": {"compose.yaml": "services:\n" + repeat(200, "  sTHIS: {env_file: a.env}\n"), "a.env": "A=" + long},
		"documents": {"compose.yaml": "services: {a: {dns: [" + long + "]}}\n" + repeat(200, "---\nservices: {a: {dns: [THIS]}}\n")},
	} {
		dir := t.TempDir()
		for file, text := range files {
			writeFile(t, filepath.Join(dir, file), text)
		}
		if _, err := loadFile(t, filepath.Join(dir, "compose.yaml"), nil); !errors.Is(err, errTooLarge) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestLargeFilesAreRefusedBeforeAllIsParsed(t *testing.T) {
	// The syntax error at the end of each file is never reached.
	for _, text := range []string{strings.Repeat("---\nservices: {s: {image: a}}\n", 70_000) + "---\na: [\n", "x-a: [" + strings.Repeat("a,", 300_000) + "]\nb: *none\n"} {
		if _, err := Load(Input{Dir: t.TempDir(), Text: text, LookUpEnv: composeenv.FromMap(nil)}); !errors.Is(err, errTooLarge) {
			t.Errorf("%.20q: %v", text, err)
		}
	}
}

func TestLateDocumentsAreMergedAndMayNameTheProject(t *testing.T) {
	text := strings.Repeat("---\nservices: {a: {image: old}}\n", 100) + "---\nservices: {a: {image: $COMPOSE_PROJECT_NAME}}\n---\nname: shop\n"
	p, err := Load(Input{Dir: t.TempDir(), Text: text, LookUpEnv: composeenv.FromMap(nil)})
	if err != nil || p.Services[0].Image != "shop" {
		t.Errorf("got %+v, %v", p, err)
	}
}

func TestIsFile(t *testing.T) {
	for text, want := range map[string]bool{
		"services:\n  a: [": true,
		"\xff\xfe" + strings.Join(strings.Split("services: {}", ""), "\x00") + "\x00": true,
		"---\nx-a: 1\n---\n{\"services\": {}}":                                        true,
		"name: services\nchildren: []":                                                false,
	} {
		if got := IsFile([]byte(text)); got != want {
			t.Errorf("%q: got %v", text, got)
		}
	}
}
