package runner

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/landlock-lsm/go-landlock/landlock"
	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/test/need"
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
	bind, none := &Only{List: []string{"net_bind_service"}}, &Only{}
	for _, c := range []struct {
		name string
		spec Spec
		want string
	}{
		{"as root", Spec{Sandbox: Sandbox{Capabilities: bind}}, "0000000000000400"},
		{"as another user", Spec{User: "nobody", Sandbox: Sandbox{Capabilities: bind}}, "0000000000000400"},
		{"none as root", Spec{Sandbox: Sandbox{Capabilities: none}}, "0000000000000000"},
		{"none as another user", Spec{User: "nobody", Sandbox: Sandbox{Capabilities: none}}, "0000000000000000"},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, set := range []string{"CapPrm", "CapEff", "CapBnd"} {
				if got := g.status(c.spec, set); got != c.want {
					t.Errorf("%s is %s, want %s", set, got, c.want)
				}
			}
		})
	}
	if got := g.status(Spec{Sandbox: Sandbox{NoNewPrivs: true}}, "NoNewPrivs"); got != "1" {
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
	got := g.run(Spec{Argv: []string{"sh", "-c", script}, Dir: dir, Sandbox: Sandbox{Writes: &Only{List: []string{"in"}}}})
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
	if got := g.run(Spec{Argv: []string{"sh", "-c", script}, Dir: dir, Sandbox: Sandbox{Writes: &Only{List: []string{"log"}}}}); got != "new\n" {
		t.Errorf("it says %q", got)
	}
	left, err := os.ReadDir(dir)
	if err != nil || len(left) != 1 {
		t.Errorf("it has changed what it must not: %v, %v", left, err)
	}
}

// TestOlderLandlock: every version from the first on restricts writes, with the rights that it knows.
func TestOlderLandlock(t *testing.T) {
	for version, want := range map[int]landlock.AccessFSSet{1: 1<<1 | 0x1ff<<4, 2: 1<<1 | 0x3ff<<4, 3: 1<<1 | 0x7ff<<4, 9: 1<<1 | 0x7ff<<4} {
		if file, folder := landlockWriteRights(version); file|folder != want {
			t.Errorf("version %d: %v, want %v", version, file|folder, want)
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
