package redact

import (
	"testing"
)

func TestValuesAreReplacedByTheirNames(t *testing.T) {
	env := []string{"N=1", "EMPTY=", "PIN=abc", `PW=hun"ter2`, "URL=postgres://shop:swordfish@db", "KEY=first-line\nsecond-line"}
	for text, want := range map[string]string{
		`exit code 1, ""`:                 `exit code 1, ""`,
		`"abc": not found`:                `"$(PIN)": not found`,
		`"hun\"ter2": stat hun"ter2`:      `"$(PW)": stat $(PW)`,
		"at postgres://shop:swordfish@db": "at $(URL)",
		"wrong password swordfish":        "wrong password $(URL)",
		"bad key: second-line":            "bad key: $(KEY)",
		"ordfish@db is cut":               "$(URL) is cut",
	} {
		if got := Tail(text, env); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}
