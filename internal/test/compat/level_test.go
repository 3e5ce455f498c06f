package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// finish has the cluster go over to what all nodes know, which must be this level, by a
// command of build b.
func (m *mixed) finish(b build, level int) {
	m.T.Helper()
	m.Bin = b.bin
	m.CLI("upgrade", "--finish", "--yes", "--data", m.Nodes[0].Dir)
	waitForLevel(m.Cluster, level)
	m.check()
}

func waitForLevel(c *lab.Cluster, level int) {
	c.T.Helper()
	c.Wait(fmt.Sprintf("level %d", level), func(s apitype.Status) string {
		if s.Cluster.Level != level {
			return fmt.Sprintf("the cluster is at level %d", s.Cluster.Level)
		}
		return ""
	})
}

// requireFirstLevel fails the test unless the cluster still has the level with which it began.
func (m *mixed) requireFirstLevel() {
	m.T.Helper()
	if level := m.Status().Cluster.Level; level != m.level {
		m.T.Fatalf("before the upgrade is finished, the cluster is at level %d, want %d", level, m.level)
	}
}

// notFinished: the cluster cannot go over to a level yet, for these reasons.
func (m *mixed) notFinished(b build, says ...string) {
	m.T.Helper()
	m.fails(b, says, "upgrade", "--finish", "--yes", "--data", m.Nodes[0].Dir)
}

// refused: a tree cannot be applied, whichever node is asked, for these reasons.
func (m *mixed) refused(b build, tree string, says ...string) {
	m.T.Helper()
	file := filepath.Join(m.tree.dir, "refused.yaml")
	if err := os.WriteFile(file, []byte(m.ExpandMark(tree)), 0o644); err != nil {
		m.T.Fatal(err)
	}
	for _, p := range m.Nodes {
		m.fails(b, says, "apply", file, "--data", p.Dir)
	}
}

// fails runs a command of build b, which must fail and say all of this.
func (m *mixed) fails(b build, says []string, args ...string) {
	m.T.Helper()
	out, errOut, code := lab.Run(m.T, b.bin, args...)
	for _, want := range says {
		if code != 1 || !strings.Contains(errOut, want) {
			m.T.Errorf("%s: selfware-node %s: exit %d, and not %q:\n%s%s", m.versions(), strings.Join(args, " "), code, want, out, errOut)
		}
	}
}

// staysBeside: a version that does not know the cluster's level cannot take a node over any more, not even with its own
// command. The node goes on as it was, and nobody notices.
func (m *mixed) staysBeside(p *lab.Node, b build) {
	m.T.Helper()
	const want = "the cluster has finished its upgrade"
	_, errOut, code := lab.Run(m.T, b.bin, "upgrade", "--data", p.Dir, "--binary", b.bin)
	if code != 1 || !strings.Contains(errOut, want) {
		m.T.Fatalf("%s: upgrade of %s to %s: exit %d, and not %q:\n%s", m.versions(), p.Name, b.version, code, want, errOut)
	}
	m.T.Logf("%s cannot run %s: %s", p.Name, b.version, strings.TrimSpace(errOut))
	m.skipLog(p)
	m.check()
}

// turnedAway: a new node of such a version is told why it may not join.
func (m *mixed) turnedAway(b build, says string) {
	m.T.Helper()
	p := m.NewNode("n9", 9)
	p.Bin = b.bin
	m.Join(p)
	m.Start(p)
	defer m.Kill(p)
	poll.Until(m.T, fmt.Sprintf("%q in the log of a new node of %s", says, b.version), func() bool {
		text, err := os.ReadFile(m.LogFile(p))
		return err == nil && strings.Contains(string(text), says)
	})
}
