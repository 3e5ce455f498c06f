package systemdtest

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/patch"
)

// TestReload: the node runs the new file, and neither its main process nor a child is another one.
func TestReload(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		m.withRedis()
		main, child := m.main(), c.child("data/redis")
		for _, line := range []string{
			"install -m 755 bin/selfware-node /usr/local/bin/ && systemctl reload selfware-node",
			"systemctl reload selfware-node & systemctl reload selfware-node && wait $!",
			"systemctl daemon-reload && systemctl daemon-reexec",
		} {
			m.do(line)
			if now := c.child("data/redis"); m.main() != main || now.PID != child.PID {
				c.t.Errorf("%s: the main process was %s and is %s; redis was %+v and is %+v", line, main, m.main(), child, now)
			}
		}
		if exe := m.do("readlink /proc/" + main + "/exe"); exe != "/usr/local/bin/selfware-node" {
			c.t.Errorf("the main process runs %s", exe)
		}
		m.do("systemctl restart selfware-node; systemctl reload selfware-node") // at once
	})
}

// broken are versions of the program that do not work: one whose agent fails, and one for another
// format of the data dir.
var broken = sync.OnceValues(func() (programs []string, err error) {
	for name, change := range map[string]patch.Patch{
		"fails":  patch.In("internal/cli/daemon/keep.go", "\tfd, ok := keeper.Connection()\n", "\tfd, ok := keeper.Connection()\n\tos.Exit(7)\n"),
		"format": patch.In("internal/node/settings.go", "const Format = 1\n", "const Format = 2\n"),
	} {
		dir := filepath.Join(filepath.Dir(binary), name)
		err = os.Mkdir(dir, 0o755)
		var overlay string
		if err == nil {
			overlay, err = patch.Write(lab.Root(), dir, []patch.Patch{change}, nil)
		}
		if err == nil {
			err = lab.Build(lab.Root(), filepath.Join(dir, name), "-trimpath", "-overlay", overlay)
		}
		if err != nil {
			return nil, err
		}
		programs = append(programs, filepath.Join(dir, name))
	}
	return programs, nil
})

// TestFailedReload: the former version goes on, the reload fails, and says how to get the file back.
func TestFailedReload(t *testing.T) {
	underBothUnits(t, func(c *cluster, m *machine) {
		programs, err := broken()
		if err != nil {
			c.t.Fatal(err)
		}
		m.withRedis()
		main, child := m.main(), c.child("data/redis")
		for _, program := range programs {
			docker(c.t, "cp", program, m.name+":/root/next")
			m.do("install -m 755 next /usr/local/bin/selfware-node")
			m.fails("systemctl reload selfware-node")
			if now := c.child("data/redis"); m.main() != main || now.PID != child.PID {
				c.t.Errorf("the main process was %s and is %s; redis was %+v and is %+v", main, m.main(), child, now)
			}
			log := m.journal()
			_, advice, found := strings.Cut(log, "install -m 755 /proc/")
			if !found {
				c.t.Fatalf("the journal does not say how to get the former file back:\n%s", log)
			}
			advice, _, _ = strings.Cut(advice, "\n")
			m.do("install -m 755 /proc/" + advice)
			m.do("cmp bin/selfware-node /usr/local/bin/selfware-node && systemctl reload selfware-node")
		}
		// systemd cannot run it: nothing happens to the node.
		m.do("install -m 755 /etc/passwd /usr/local/bin/selfware-node")
		m.fails("systemctl reload selfware-node")
		m.do("install -m 755 bin/selfware-node /usr/local/bin/ && systemctl reload selfware-node")
		if now := c.child("data/redis"); m.main() != main || now.PID != child.PID {
			c.t.Errorf("the main process was %s and is %s; redis was %+v and is %+v", main, m.main(), child, now)
		}
	})
}
