package runner

import (
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/base/textutil"
)

// TestHelperIgnoresEnvironmentOfChild: GODEBUG=inittrace=1 makes every Go program print to stderr, so the
// output shows whether the helper started with the variable. The program must get its variables unchanged.
func TestHelperIgnoresEnvironmentOfChild(t *testing.T) {
	g, dir := newRig(t, Config{}), t.TempDir()
	const trace = "GODEBUG=inittrace=1"
	writeFile(t, dir+"/env", trace, 0o600)
	script := []string{"sh", "-c", `echo "$GODEBUG $ODD"`}
	for key, s := range map[string]Spec{
		"env":      {Env: []string{trace}},
		"env_file": {EnvFile: dir + "/env"},
		"secret":   {Secrets: Secrets{Env: []string{trace}}},
		"hook":     {Env: []string{trace}, Hooks: &Hooks{BeforeStart: []Hook{{Argv: []string{"true"}}}}},
	} {
		s.Key, s.Argv, s.NoNewPrivs, s.Log.Merge = key, script, true, true
		s.Env = append(s.Env, "ODD=a\xff\nb=")
		if got := g.run(s); got != "inittrace=1 a\xff\nb=\n" {
			t.Errorf("%s: the output is %q", key, textutil.Shorten(got, 200))
		}
	}
}

// TestHelperPassesNoDescriptor: the program does not inherit the file that held its environment.
func TestHelperPassesNoDescriptor(t *testing.T) {
	g := newRig(t, Config{})
	got := g.run(Spec{Argv: []string{"ls", "-l", "/proc/self/fd"}, NoNewPrivs: true})
	if strings.Contains(got, "memfd") {
		t.Errorf("the program has these descriptors:\n%s", got)
	}
}
