package envfile

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/textutil"
)

// envFiles are files and their variables, with | between them, or the beginning of the error.
var envFiles = []struct{ name, file, want string }{
	{"plain", "A=1\n\n # note\n; a note\n export\tB = two words \nC=", "A=1|B=two words|C="},
	{"escapes", "A=\"\\\"x\\\" \\\\ \\$y \\` \\n \\t\"", "A=\"x\" \\ $y ` \\n \\t"},
	{"no escapes outside double quotes", `A='\" \\ \'` + "\n" + `B=\$x\` + "\nC=$A", `A=\" \\ \|B=\$x\|C=$A`},
	{"comment after quotes", "A=\"x\" # it's so\nB='y'\t# too", "A=x|B=y"},
	{"unquoted hash", "A=red #ff0000\nB=#", "A=red #ff0000|B=#"},
	{"quotes in quotes", `A="{"k": "v"}"` + "\nB='it's'", `A={"k": "v"}|B=it's`},
	{"backslash before the last quote", `A="C:\"` + "\n" + `B=5"`, `A=C:\|B=5"`},
	{"several lines", "A=\"one \n\n# two\n B=3\" # end\nC='\nx\n'", "A=one \n\n# two\n B=3|C=\nx\n"},
	{"first line ends with an escaped quote", "A=\"[\\\"x\\\"\n]\"", "A=[\"x\"\n]"},
	{"continued line", "A=\"-a \\\n-b\"", "A=-a -b"},
	{"from Windows", "\ufeffA=1\r\nB=\"x\r\ny\"\r\n", "A=1|B=x\ny"},
	{"from PowerShell", "\xff\xfeA\x00=\x00\xe4\x00\r\x00\n\x00", "A=ä"},
	{"from an old Mac", "# note\rA=1\rB=\"x\ry\"\rC=3\r", "A=1|B=x\ny|C=3"},
	{"mixed line endings", "A=1\rB=2\n# note\rC=3\r\n", "A=1|B=2|C=3"},
	{"carriage return in quotes", "A=\"x\ry\"\nB=2", "A=x\ry|B=2"},
	{"line number after carriage returns", "A=1\rhunter2\r", "line 2: there is no ="},
	{"concatenated files", "\ufeffA=1\n\ufeffB=2", "A=1|B=2"},
	{"continued without quotes", "A=--heap=1g \\\r\n  --threads=4\\\nx=1\nB=2", "A=--heap=1g   --threads=4x=1|B=2"},
	{"continued after a space", "A=a=1 \\\nb=2", "A=a=1 b=2"},
	{"continued by an indented line", "A=a=1,\\\n b=2", "A=a=1, b=2"},
	{"continued by what is no variable", "A=/bin:\\\n/sbin", "A=/bin:/sbin"},
	{"continued by nothing", "A=x \\\n\nB=y \\", "A=x|B=y"},
	{"continued by a comment", "A=1\nB=x \\\n# hunter2", "line 2: a backslash continues the value into a comment"},
	{"Windows paths", " A=C:\\\n B=D:\\\n# note\nC=E:\\", `A=C:\|B=D:\|C=E:\`},
	{"Latin-1", "A=\"\xe4\"", "A=\xe4"},
	{"UTF-16 without a mark", "\x00A\x00=", "line 1 has a zero byte"},
	{"open quote", "A='x\ny'\nB=\"hunter2\nC=\"z\"", "line 3: the quote of the value is never closed"},
	{"text after quotes", `A="x"hunter2`, "line 1: there is text after"},
	{"no value", "A=1\nhunter2", "line 2: there is no ="},
	{"no name", "hunter2 x=1", "line 1: what stands before"},
	{"zero byte", "A=hunter2\x00", "line 1 has a zero byte"},
}

func TestEnvFileSyntax(t *testing.T) {
	for _, c := range envFiles {
		env, err := ParsePlain([]byte(c.file))
		if err == nil && strings.Join(env, "|") != c.want || err != nil && !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%s: %q, %v; want %q", c.name, env, err, c.want)
		}
	}
}

// firstReleaseEnv reads a file as 042555e did, and then corrects the escapes.
func firstReleaseEnv(file string) (env []string, ok bool) {
	escape := regexp.MustCompile("\\\\([\"\\\\$`])")
	for line := range strings.Lines(file) {
		if isBlankOrComment(line) {
			continue
		}
		key, value, found := strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), "export "), "=")
		key, value = strings.TrimSpace(key), strings.TrimSpace(value)
		quoted := strings.IndexAny(value, `"'`) == 0
		switch last := len(value) - 1; {
		case !found || key == "" || strings.ContainsAny(key, " \t\"'") || strings.Contains(line, "\x00"), quoted && (last == 0 || value[last] != value[0]):
			return nil, false
		case quoted && value[0] == '"':
			value = escape.ReplaceAllString(value[1:last], "$1")
		case quoted:
			value = value[1:last]
		}
		env = append(env, key+"="+value)
	}
	return env, true
}

// correctedLineEnds matches the files whose lines may end elsewhere than in 042555e.
var correctedLineEnds = regexp.MustCompile(`\r[^\n]|\\[\s\v\pZ\x{85}]*(\n|$)|\n\x{feff}`)

// FuzzEnvFile: what was read keeps its value, what is read can be passed to a program, and an error
// quotes nothing of a file that may hold secrets.
func FuzzEnvFile(f *testing.F) {
	for _, c := range envFiles {
		f.Add(c.file)
	}
	f.Fuzz(func(t *testing.T, file string) {
		env, err := ParsePlain([]byte(file))
		if err != nil && strings.Contains(err.Error(), "hunter2") {
			t.Fatalf("the error quotes the file: %v", err)
		}
		for _, entry := range env {
			if strings.Index(entry, "=") < 1 || strings.ContainsRune(entry, 0) {
				t.Fatalf("no program can get %q", entry)
			}
		}
		if agreed, err := ParseEither([]byte(file)); err == nil && !slices.Equal(agreed, env) {
			t.Fatalf("without a format, %q gives %q, and not %q", file, agreed, env)
		}
		if correctedLineEnds.MatchString(file) {
			return
		}
		if was, ok := firstReleaseEnv(strings.TrimPrefix(file, byteOrderMark)); ok && !textutil.IsUTF16([]byte(file)) && !slices.Equal(env, was) {
			t.Fatalf("%q was %q, and is %q, %v", file, was, env, err)
		}
	})
}
