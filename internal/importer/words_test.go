package importer

import (
	"os/exec"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/selfware/selfware/spec"
)

// TestCommandsGetTheirArguments runs what was imported: a shell that the importer puts in between
// must add no meaning of its own.
func TestCommandsGetTheirArguments(t *testing.T) {
	const unit = "[Service]\nEnvironment=\"TWO=a *\" NONE=\nExecStart=printf [%%s] $TWO x${TWO} $NONE ${NONE} $$TWO x$TWO \"it's\" '`id`\\\"${TWO}' \\; > a\\tb\n"
	const ofUnit = "[a][*][xa *][][$TWO][x$TWO][it's][`id`\"a *][;][>][a\tb]"
	for _, c := range []struct{ path, text, want string }{
		{"a.service", unit, ofUnit},
		{"a.service", unit + "EnvironmentFile=-/none", ofUnit},
		{"a.service", "[Service]\nExecStart=:printf $A", "$A"},
		{"a.service", `[Service]` + "\n" + `ExecStart=printf [%%s] ";" 'a ";" b' "\;" \\; a\ b \x00`, `[;][a ";" b][\;][\;][a\ b][\x00]`},
		{"a.service", "[Service]\nExecStart=printf [%%s] $HOME/bin $ a${1}b ${A:-c}", "[ab][${A:-c}]"},
		{"a.service", "[Service]\nExecStart=printf [%%s] a \\ \n  b", `[a][\]`},
		{"a.service", "[Service]\nEnvironment=\"A='a\\\\ b' c\"\nExecStart=printf [%%s] $A $LATE", "[a b][c]"},
		{"a.service", "[Service]\nEnvironment=A=a B=b\\q C=c\nEnvironment=D=d \"E=e\nExecStart=printf [%%s] $A $B $C $D $E", "[a][d]"},
		{"a.conf", "[program:a];first\ncommand=printf [%%s] %(ENV_A)s \"b\n\n c\"\nenvironment=A=\"'a'\"", "[a][b\n\nc]"},
		{"a.json", `{"script": "printf", "args": "[%s] --a=\"b c\" 'd e'f g\\ h '' it's"}`, `[--a="b c"][d e][f][g\][h][it's]`},
		{"a.json", `{"script": "printf [%s] a", "args": "b"}`, "[a]"},
		{"crontab", `@daily printf '[\%s]' 'a\\b' 'c\d'%`, `[a\b][c\d]`},
		{"a.conf", "[program:a]\ncommand=printf [%%s] a;b '$A \\' \"\\\"\"\n  &&", `[a;b][$A \]["][&&]`},
		{"crontab", `@daily echo 5\%; cat # all%it's%me`, "5%\nit's\nme\n"},
		{"Procfile", "web: A=b printenv A && echo $PORT", "b\n5000\n"},
		{"a.json", `{"script": "printenv", "args": "NODE_APP_INSTANCE P", "instances": 3, "increment_var": "P", "env": {"P": 80}}`, "2\n82\n"},
	} {
		text, s := imported(t, c.path, c.text, Options{})
		p := s.Children[0].Program
		cmd := exec.Command(p.Argv[0], p.Argv[1:]...)
		cmd.Env = []string{"PATH=/usr/bin:/bin", "SELFWARE_INSTANCE=3"}
		for name, value := range p.Env {
			cmd.Env = append(cmd.Env, name+"="+value)
		}
		if out, err := cmd.CombinedOutput(); err != nil || string(out) != c.want {
			t.Errorf("%s prints %q, %v; want %q", text, out, err, c.want)
		}
	}
}

func TestQuotedTextsAreReadBack(t *testing.T) {
	text := rapid.OneOf(rapid.StringMatching(`[^\x00]*`), rapid.StringMatching(`[-\\"' #:,.a0_\n\x1b]*`))
	rapid.Check(t, func(t *rapid.T) {
		want := rapid.SliceOf(text).Draw(t, "texts")
		v, err := spec.ReadDocument("", []byte(yamlList(want)))
		if err != nil || !slices.Equal((&setting{Value: *v}).itemTexts(), want) {
			t.Fatalf("%s is not read back: %v", yamlList(want), err)
		}
	})
}
