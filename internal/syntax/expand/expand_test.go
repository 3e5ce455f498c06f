package expand

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestArguments(t *testing.T) {
	p := tree.Program{
		Env:       map[string]string{"A": "$(B)/$(PORT)", "B": "b", "TEXT": "$$(B)", "URL": "u:$(KEY)@h"},
		SecretEnv: map[string]string{"KEY": "shop/key"},
	}
	for text, want := range map[string]string{
		"$(A)": "b/80", "$(TEXT)": "$(B)", "$$(date) $$(date +%s)": "$(date) $(date +%s)", "$(date +%s) $((1+2)) $B $(": "$(date +%s) $((1+2)) $B $(",
		"$(URL)": "u:s$(B)@h", "$(KEY)$(KEY)": "s$(B)s$(B)",
	} {
		p.Argv = []string{"app", text}
		r := Program(&p, tree.Variables{"PORT": "80"})
		argv, err := FillSecrets(r.Program.Argv, []string{"KEY=s$(B)"})
		if err != nil || r.Mistakes != nil || argv[1] != want {
			t.Errorf("%s gives %q, want %q: %v %v", text, argv, want, err, r.Mistakes)
		}
		if _, isPlain := r.Program.Env["URL"]; isPlain || r.SecretEnv["URL"] == "" || r.Program.Env["PORT"] != "80" {
			t.Errorf("the variables are %q and %q", r.Program.Env, r.SecretEnv)
		}
	}
}

func TestExpansionIsBounded(t *testing.T) {
	for _, copies := range []int{1, 2, 1000} {
		p := tree.Program{Env: map[string]string{"V40": "x"}}
		for i := range 40 {
			p.Env[fmt.Sprint("V", i)] = strings.Repeat(fmt.Sprintf("x$(V%d)", i+1), copies)
		}
		if m := Program(&p, nil).Mistakes; len(m) == 0 || !errors.Is(m[0].Err, ErrTooMuch) {
			t.Errorf("with %d copies: %v", copies, m)
		}
	}
	many := slices.Repeat([]string{"\x00KEY\x00"}, 2000)
	if _, err := FillSecrets(many, []string{"KEY=" + strings.Repeat("x", 1000)}); !errors.Is(err, ErrTooMuch) {
		t.Errorf("with many secrets: %v", err)
	}
}
