package main

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/selfware/selfware/api"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

// accident makes what a row of the table "After an accident" is about happen to n1, n2 and n3, on
// which a tree runs. nodes is how many must run in the end.
type accident struct {
	happens func(t *testing.T, g *guide)
	nodes   int
}

// accidents has each row by the words with which it begins.
var accidents = map[string]accident{
	"machines are back after a power cut": {func(_ *testing.T, g *guide) { g.cutPower(0, 1, 2) }, 3},
	"a machine or its disk is lost":       {func(t *testing.T, g *guide) { g.cutPower(2); g.wipe(t, 2) }, 3},
	"a machine has another address":       {func(_ *testing.T, g *guide) { g.cutPower(2); g.Nodes[2].IP = g.Block.IP(13) }, 3},
	"all machines have other addresses": {func(_ *testing.T, g *guide) {
		g.cutPower(0, 1, 2)
		for i, n := range g.Nodes[:3] {
			n.IP = g.Block.IP(11 + i)
		}
	}, 3},
	"a machine was copied": {func(t *testing.T, g *guide) {
		g.Stop(g.Nodes[2])
		if out, err := exec.Command("cp", "-a", g.Nodes[2].Dir, g.Nodes[3].Dir).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		g.Start(g.Nodes[2])
		g.Settled()
	}, 4},
	"a node was removed by mistake": {func(_ *testing.T, g *guide) {
		g.CLI("leave", "n3", "--data", g.Nodes[0].Dir)
		g.WaitForExit(g.Nodes[2])
	}, 3},
	"the majority is lost for good": {func(_ *testing.T, g *guide) { g.cutPower(1, 2) }, 1},
	"all machines are lost": {func(t *testing.T, g *guide) {
		g.CLI("raft", "snapshot", "save", filepath.Join(g.folder, "state"), "--data", g.Nodes[0].Dir)
		g.cutPower(0, 1, 2)
		g.wipe(t, 0, 1, 2)
	}, 1},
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

// step is what a row says to type on a node.
type step struct{ node, line string }

var steps = regexp.MustCompile("(?:\\b(n[1-4](?:, n[1-4])*): )?`([^`]+)`")

// accidentRows reads the table: what to type by what has happened.
func accidentRows(t *testing.T) map[string][]step {
	t.Helper()
	_, table, ok := strings.Cut(pages(t)[first], "\n## After an accident\n")
	if !ok {
		t.Fatal("the table is gone")
	}
	table, _, _ = strings.Cut(table, "\n## ")
	rows := make(map[string][]step)
	for line := range strings.Lines(table) {
		cells := strings.Split(line, "|")
		if len(cells) != 4 || strings.HasPrefix(cells[1], "--") || cells[1] == " accident " {
			continue
		}
		var nodes []string
		all := []step{}
		for _, m := range steps.FindAllStringSubmatch(cells[2], -1) {
			if m[1] != "" {
				nodes = strings.Split(m[1], ", ")
			}
			for _, n := range nodes {
				all = append(all, step{n, m[2]})
			}
		}
		rows[strings.TrimSpace(cells[1])] = all
	}
	return rows
}

// TestAccidents does what the table says after each accident: then all runs again.
func TestAccidents(t *testing.T) {
	t.Parallel()
	rows := accidentRows(t)
	for begin, a := range accidents {
		found := slices.DeleteFunc(slices.Collect(maps.Keys(rows)), func(row string) bool { return !strings.HasPrefix(row, begin) })
		if len(found) != 1 || len(rows[found[0]]) == 0 {
			t.Errorf("the table has no commands for this, or twice: %s", begin)
			continue
		}
		steps := rows[found[0]]
		delete(rows, found[0])
		t.Run(begin, func(t *testing.T) {
			t.Parallel()
			after(t, a, steps)
		})
	}
	for row := range rows {
		t.Errorf("nobody tries this row: %s", row)
	}
}

func after(t *testing.T, a accident, steps []step) {
	g := &guide{bin: filepath.Dir(binary), unit: "\nExecReload=none\n", folder: t.TempDir()}
	g.Cluster = lab.StartCluster(t, lab.Config{Bin: binary, Nodes: 3, Profile: "lan"})
	g.Nodes = append(g.Nodes, g.NewNode("n4", 4))
	g.Submit("name: shop\nchildren:\n  - {id: web, run: sleep 1000, exclusive: true, env: MARK}\n", "--wait")
	a.happens(t, g)
	for _, s := range steps {
		g.call(t, block{page: first}, call{node: s.node, text: s.line})
		if s.line == "systemctl start selfware-node" {
			// systemctl also waits until the node answers.
			poll.NoError(t, "the API of "+s.node, func() error { return lab.Get(g.Node(s.node).API()+"/v1/version", new(api.Version)) })
		}
	}
	g.Wait("all runs again", func(s api.Status) string {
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
