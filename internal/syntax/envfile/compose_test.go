package envfile

import (
	"strings"
	"testing"
)

func TestComposeEnvValues(t *testing.T) {
	for text, want := range map[string]string{
		"A=red # comment": "red", "export A: red#1": "red#1", "A = two words \r\n": "two words", `A="x # y" # z`: "x # y",
		`A="1\t2\n\"\\ \$HOME \x \0101"`: "1\t2\n\"\\ $HOME \\x A", `A='Let\'s $HOME\t'`: `Let's $HOME\t`, `A=1\t2`: `1\t2`, "A='1\n2'\n": "1\n2",
		"A=$HOME/${HOME}$NONE": "/h//h", "A=pa$$word 5$ $(x)": "pa$word 5$ $(x)", "B=1\nA=$B": "1", "FIXED=2\nA=$FIXED": "env", "A=1\nA\n# A=2": "1",
		"A=${EMPTY:-x}${EMPTY-y}${NONE-z}": "xz", "A=${EMPTY:+x}${EMPTY+y}${NONE+z}": "y", "A=${NONE:-${HOME:?}}${EMPTY?}": "/h",
	} {
		env, err := ParseCompose([]byte(text), []string{"HOME=/h", "EMPTY="}, []string{"FIXED=env"})
		if got, _ := lookUpIn(env)("A"); err != nil || got != want {
			t.Errorf("%q gives %q, want %q: %v", text, got, want, err)
		}
	}
}

func TestComposeEnvErrorsDoNotQuoteTheFile(t *testing.T) {
	for _, text := range []string{
		`A="hidden`, `A="hidden\`, `A="hidden" x`, "hidden word=1", "=hidden", "A=${hidden", "A=${hidden:?hidden}", "A=${hidden/x}", "A=${}", "A=hidden\x00",
		"A=" + strings.Repeat("${hidden:-", 20) + strings.Repeat("}", 20), "A=" + strings.Repeat("$BIG", 2000),
	} {
		_, err := ParseCompose([]byte("# first\n"+text), []string{"BIG=" + strings.Repeat("x", 1000)}, nil)
		if err == nil || !strings.HasPrefix(err.Error(), "line 2") || strings.Contains(err.Error(), "hidden") {
			t.Errorf("%.40q: %v", text, err)
		}
	}
}

func TestComposeFormatRefusesContinuedLines(t *testing.T) {
	_, err := ParseCompose([]byte("A=1\rB=--heap=1g \\\r  --threads=4"), nil, nil)
	if err == nil || !strings.HasPrefix(err.Error(), "line 2: a backslash cannot continue") {
		t.Errorf("got %v", err)
	}
	env, err := ParseCompose([]byte("A=C:\\\rB=2"), nil, nil)
	if got := strings.Join(env, "|"); err != nil || got != `A=C:\|B=2` {
		t.Errorf("got %s, %v", got, err)
	}
}
