package tree

import (
	"reflect"
	"strings"
	"testing"
)

func FuzzFill(f *testing.F) {
	v := Variables{"PORT": "80", "DB": "$(PORT)"}
	for text, want := range map[string]string{
		":$(PORT)/$(PORT)": ":80/80", "$(DB)": "$(PORT)", "$$(PORT)": "$(PORT)", "$PORT $$ $(date) $(PORT": "$PORT $$ $(date) $(PORT",
		"$(echo $(PORT))": "$(echo 80)", "$$(date)": "$$(date)",
	} {
		if f.Add(text); v.Fill(text) != want {
			f.Errorf("%q gives %q", text, v.Fill(text))
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		if want := strings.NewReplacer("$$(PORT)", "$(PORT)", "$$(DB)", "$(DB)", "$(PORT)", "80", "$(DB)", "$(PORT)").Replace(text); v.Fill(text) != want {
			t.Errorf("%q, not %q", v.Fill(text), want)
		}
	})
}

func TestWithLeavesTheProgram(t *testing.T) {
	program := func(s string) *Program {
		hooks := []Hook{{Argv: []string{s}}}
		return &Program{
			Argv: []string{s}, Env: map[string]string{"A": s, "PORT": s}, Probe: &Probe{TCP: s}, Readiness: &Readiness{HTTP: s}, Liveness: &Liveness{Exec: []string{s}},
			BeforeStart: hooks, AfterStart: hooks, BeforeStop: hooks, AfterStop: hooks, Reload: &Reload{Run: hooks},
		}
	}
	p := program("$(PORT)")
	if got := p.With(Variables{"PORT": "80"}); !reflect.DeepEqual(got, program("80")) || !reflect.DeepEqual(p, program("$(PORT)")) {
		t.Errorf("%+v of %+v", got, p)
	}
}

// TestFill checks the text around a variable, and the longest name.
func TestFill(t *testing.T) {
	longest := strings.Repeat("X", 64)
	v := Variables{"PORT": "80", "DB": "$(PORT)", longest: "found", longest + "X": "too long"}
	for text, want := range map[string]string{
		"host:$(PORT)/path":   "host:80/path",
		"$(DB)":               "$(PORT)",
		"$$(PORT) $(date)":    "$(PORT) $(date)",
		"$(" + longest + ")":  "found",
		"$(" + longest + "X)": "$(" + longest + "X)",
	} {
		if got := v.Fill(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestWithAddsVariables(t *testing.T) {
	got := Program{Env: map[string]string{"PORT": "1", "A": "a"}}.With(Variables{"PORT": "80", "DB": "db"}).Env
	if want := map[string]string{"PORT": "80", "DB": "db", "A": "a"}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
