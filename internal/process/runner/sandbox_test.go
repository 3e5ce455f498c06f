package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/tree"
)

// status returns a line of /proc/self/status of a child.
func (g *rig) status(s Spec, key string) string {
	g.Helper()
	s.Argv = []string{"sed", "-n", "s/^" + key + ":\t*//p", "/proc/self/status"}
	lines := strings.Fields(g.run(s)) // of all runs until now
	return lines[len(lines)-1]
}

// TestCapabilities: a child has exactly those that it was given, also as another user than root, and
// cannot get others.
func TestCapabilities(t *testing.T) {
	need.Root(t)
	g := newRig(t, Config{})
	bind, none := &tree.Only{List: []string{"net_bind_service"}}, &tree.Only{}
	for _, c := range []struct {
		name string
		spec Spec
		want string
	}{
		{"as root", Spec{Capabilities: bind}, "0000000000000400"},
		{"as another user", Spec{User: "nobody", Capabilities: bind}, "0000000000000400"},
		{"none as root", Spec{Capabilities: none}, "0000000000000000"},
		{"none as another user", Spec{User: "nobody", Capabilities: none}, "0000000000000000"},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, set := range []string{"CapPrm", "CapEff", "CapBnd"} {
				if got := g.status(c.spec, set); got != c.want {
					t.Errorf("%s is %s, want %s", set, got, c.want)
				}
			}
		})
	}
	if got := g.status(Spec{NoNewPrivs: true}, "NoNewPrivs"); got != "1" {
		t.Errorf("NoNewPrivs is %q", got)
	}
	if got := g.status(Spec{}, "NoNewPrivs"); got != "0" {
		t.Errorf("NoNewPrivs is %q where nobody has asked for it", got)
	}
}

// TestWrites: a child changes nothing outside of the folders that it was given, and reads everything.
func TestWrites(t *testing.T) {
	g := newRig(t, Config{})
	dir := t.TempDir()
	for _, name := range []string{"in", "out"} {
		if err := os.Mkdir(filepath.Join(dir, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, "out", "kept"), []byte("kept\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	script := `cat out/kept; echo x >/dev/null && echo null; echo y >in/new && mkdir in/sub && rm in/new && echo in
echo z >out/new; echo z >>out/kept; rm -f out/kept; mkdir out/sub; mv out/kept in/; true`
	got := g.run(Spec{Argv: []string{"sh", "-c", script}, Dir: dir, Writes: &tree.Only{List: []string{"in"}}})
	if got != "kept\nnull\nin\n" {
		t.Errorf("it says %q", got)
	}
	left, err := os.ReadDir(filepath.Join(dir, "out"))
	text, _ := os.ReadFile(filepath.Join(dir, "out", "kept"))
	if err != nil || len(left) != 1 || string(text) != "kept\n" {
		t.Errorf("it has changed what it must not: %v, %q, %v", left, text, err)
	}
}

// TestWritesOfAFile: a single file may be named as well, and nothing beside it is changed.
func TestWritesOfAFile(t *testing.T) {
	g := newRig(t, Config{})
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "log"), "old\n", 0o644)
	script := `echo new >log && cat log; echo x >other; rm -f log; true`
	if got := g.run(Spec{Argv: []string{"sh", "-c", script}, Dir: dir, Writes: &tree.Only{List: []string{"log"}}}); got != "new\n" {
		t.Errorf("it says %q", got)
	}
	left, err := os.ReadDir(dir)
	if err != nil || len(left) != 1 {
		t.Errorf("it has changed what it must not: %v, %v", left, err)
	}
}

// TestHelperFailures checks what is reported when a step of the helper fails, also under limits that leave the
// helper no room for memory, threads or descriptors.
func TestHelperFailures(t *testing.T) {
	g, dir := newRig(t, Config{}), t.TempDir()
	empty := filepath.Join(dir, "empty")
	writeFile(t, empty, "", 0o755)
	isEmpty := fmt.Sprintf("cannot start %q: the file is empty", empty)
	for _, c := range []struct {
		name  string
		spec  Spec
		want  string
		unfit bool
	}{
		{"exec", Spec{Argv: []string{empty}, Writes: &tree.Only{}}, isEmpty, true},
		{"as", Spec{Argv: []string{empty}, Limits: map[string]Limit{"as": {64 << 20, 64 << 20}}}, isEmpty, true},
		{"data", Spec{Argv: []string{empty}, Limits: map[string]Limit{"data": {8 << 20, 8 << 20}}}, isEmpty, true},
		{"nproc", Spec{Argv: []string{empty}, Limits: map[string]Limit{"nproc": {1, 1}}}, isEmpty, true},
		{
			"limit", Spec{Argv: []string{"true"}, Limits: map[string]Limit{"nofile": {Unlimited, Unlimited}}},
			`cannot start "true": cannot set its nofile limit: operation not permitted`, false,
		},
		{
			"rule", Spec{Argv: []string{"true"}, Limits: map[string]Limit{"nofile": {5, 5}}, Writes: &tree.Only{}},
			`cannot start "true": cannot restrict what it may do: populating ruleset for "/dev/null" with access {write_file`, true,
		},
	} {
		c.spec.Key = c.name
		g.start(c.spec)
		if e := g.wait(c.name, Failed); !strings.HasPrefix(e.Err, c.want) || e.Unfit != c.unfit {
			t.Errorf("%s: the error is %q and Unfit is %v, want %q and %v", c.name, e.Err, e.Unfit, c.want, c.unfit)
		}
	}
}

// TestCapabilityNames are in the order of their numbers, which the kernel gives them.
func TestCapabilityNames(t *testing.T) {
	for name, number := range map[string]int{
		"chown": unix.CAP_CHOWN, "net_bind_service": unix.CAP_NET_BIND_SERVICE, "sys_admin": unix.CAP_SYS_ADMIN,
		"mac_override": unix.CAP_MAC_OVERRIDE, "checkpoint_restore": unix.CAP_LAST_CAP,
	} {
		if got := slices.Index(capabilityNames, name); got != number {
			t.Errorf("%s has number %d, want %d", name, got, number)
		}
	}
}
