package cli

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

const recoveryPage, rareRepairsPage = "docs/guides/disaster-recovery.md", "docs/reference/recovery.md"

// accident is something that happens to n1, n2 and n3 while a tree runs on them.
type accident struct {
	happens func(t *testing.T, g *guide)
	nodes   int      // how many nodes must run in the end
	gone    []string // machines that never come back; their commands are skipped
}

// accidents has each accident by the heading under which recoveryPage or rareRepairsPage repairs it.
var accidents = map[string]accident{
	"Power cut or full disk":        {func(_ *testing.T, g *guide) { g.cutPower(0, 1, 2) }, 3, nil},
	"Replace a machine by hand":     {func(t *testing.T, g *guide) { g.cutPower(2); g.wipe(t, 2) }, 3, nil},
	"One machine has a new address": {func(_ *testing.T, g *guide) { g.cutPower(2); g.Nodes[2].IP = g.Block.IP(13) }, 3, nil},
	"All machines have new addresses": {func(_ *testing.T, g *guide) {
		g.cutPower(0, 1, 2)
		for i, n := range g.Nodes[:3] {
			n.IP = g.Block.IP(11 + i)
		}
	}, 3, nil},
	"A machine was cloned": {func(t *testing.T, g *guide) {
		g.Stop(g.Nodes[2])
		if out, err := exec.Command("cp", "-a", g.Nodes[2].Dir, g.Nodes[3].Dir).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		g.Start(g.Nodes[2])
		g.Settled()
	}, 4, nil},
	"A node was removed by mistake": {func(_ *testing.T, g *guide) {
		g.CLI("leave", "n3", "--data", g.Nodes[0].Dir)
		g.WaitForExit(g.Nodes[2])
	}, 3, nil},
	"The majority is lost": {func(_ *testing.T, g *guide) { g.cutPower(1, 2) }, 1, []string{"n2", "n3"}},
	"Restore the state into a new cluster": {func(t *testing.T, g *guide) {
		g.call(t, block{page: rareRepairsPage}, call{text: "selfware-node recovery-code > code && selfware-node raft snapshot save backup"})
		g.cutPower(0, 1, 2)
		g.wipe(t, 0, 1, 2)
	}, 1, nil},
}

func (g *guide) cutPower(nodes ...int) {
	for _, i := range nodes {
		g.Kill(g.Nodes[i])
	}
}

func (g *guide) wipe(t *testing.T, nodes ...int) {
	t.Helper()
	for _, i := range nodes {
		if err := os.RemoveAll(g.Nodes[i].Dir); err != nil {
			t.Fatal(err)
		}
	}
}

// sectionsOf returns the blocks of a page by the heading that they are under.
func sectionsOf(page, text string) map[string][]block {
	sections := make(map[string][]block)
	for _, section := range strings.Split(text, "\n## ")[1:] {
		title, body, _ := strings.Cut(section, "\n")
		sections[title], _ = blocksOf(page, body)
	}
	return sections
}

// steps returns the commands of the blocks that repair the accident, without their output.
func (a accident) steps(t *testing.T, blocks []block) (steps []call) {
	t.Helper()
	for _, b := range blocks {
		if b.kind == "console parsed" {
			continue
		}
		for _, c := range b.calls(t) {
			if !slices.Contains(a.gone, c.node) {
				steps = append(steps, call{node: c.node, text: c.text})
			}
		}
	}
	return steps
}

// TestAccidents follows the manual after each accident, and checks that everything runs again.
func TestAccidents(t *testing.T) {
	t.Parallel()
	texts := pages(t)
	sections := sectionsOf(recoveryPage, texts[recoveryPage])
	maps.Copy(sections, sectionsOf(rareRepairsPage, texts[rareRepairsPage]))
	for title, a := range accidents {
		steps := a.steps(t, sections[title])
		if len(steps) == 0 {
			t.Errorf("the manual has no commands under %q", title)
			continue
		}
		delete(sections, title)
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			after(t, a, steps)
		})
	}
	for title, blocks := range sections {
		if slices.ContainsFunc(blocks, func(b block) bool { return b.kind == "console repair" }) {
			t.Errorf("no accident tests the commands under %q", title)
		}
	}
}

func after(t *testing.T, a accident, steps []call) {
	g := &guide{bin: filepath.Dir(binary), unit: "\nExecReload=none\n", folder: t.TempDir()}
	g.Cluster = lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 3, Profile: "lan"})
	g.Nodes = append(g.Nodes, g.NewNode("n4", 4))
	g.Submit("name: shop\nchildren:\n  - {id: web, run: sleep 1000, exclusive: true, env: MARK}\n", "--wait")
	a.happens(t, g)
	for _, s := range steps {
		g.call(t, block{page: recoveryPage}, s)
		if s.text == "systemctl start selfware-node" || s.text == "systemctl enable --now selfware-node" {
			// systemctl also waits until the node answers.
			poll.NoError(t, "the API of "+s.node, func() error { return lab.Get(g.Node(s.node).API()+"/v1/version", new(apitype.Version)) })
		}
	}
	g.Wait("all runs again", func(s apitype.Status) string {
		alive := 0
		for _, n := range s.Nodes {
			if n.Status == "alive" {
				alive++
			}
		}
		if alive != a.nodes {
			return fmt.Sprintf("%d nodes are alive, not %d", alive, a.nodes)
		}
		return g.MissingChildren(s, []string{"shop/web"})
	})
}
