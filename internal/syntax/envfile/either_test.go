package envfile

import (
	"strings"
	"testing"
)

func TestFileWithOneReadingNeedsNoFormat(t *testing.T) {
	for text, want := range map[string]string{
		"\ufeffA=1\r\n# $x\r\n; $y\r\nexport B = two words \r\nC=": "A=1|B=two words|C=",
		`A='k7$Tq #\n'`: `A=k7$Tq #\n`, `A="5\$ \"x\" \\ #"`: `A=5$ "x" \ #`, "A=red#1": "A=red#1", "A=5$ $(x)": "A=5$ $(x)",
		`A="x" # $note`: "A=x", "A=\"1\n2\"\nB=it's": "A=1\n2|B=it's", "A=1\nA=2": "A=1|A=2",
	} {
		if env, err := ParseEither([]byte(text)); err != nil || strings.Join(env, "|") != want {
			t.Errorf("%q gives %q, want %q: %v", text, env, want, err)
		}
	}
}

func TestValueWithSeveralReadingsIsRefusedByName(t *testing.T) {
	for _, value := range []string{
		"hidden$x", "hidden$$", `"hidden${HOME}"`, "${hidden", "${A:?hidden}", "${X:-hidden}", "hidden #1", `hidden\x`, "hidden \\\n more",
		`"hidden\n"`, "\"hidden\\\nx\"", "\"hidden\\`\"", `"{"hidden": 1}"`, `'hidden\'s'`, `"hidden\"`,
	} {
		_, err := ParseEither([]byte("A=1\nPASS=" + value + "\nPASS=2"))
		if err == nil || !strings.HasPrefix(err.Error(), "PASS in line 2: set `env_format") || strings.Contains(err.Error(), "hidden") {
			t.Errorf("%q: got the error %v", value, err)
		}
	}
	for text, want := range map[string]string{
		"PASS:hidden=1": "line 1: set", "A=1\nPASS: hidden": "line 2: there is no =", strings.Repeat("A=$hidden\n", 12): "A in line 10 and 2 more",
	} {
		if _, err := ParseEither([]byte(text)); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hidden") {
			t.Errorf("%q: got the error %v, want %q", text, err, want)
		}
	}
}
