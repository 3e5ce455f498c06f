package leader

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// fixture is a replicated state with a scanner, and the statuses of imagined stores. n1 leads.
type fixture struct {
	*statetest.State
	scanner *scanner
	voters  []string
	stores  map[string]*status
	stages  stageTable
}

// newFixture returns a cluster of the nodes n1, n2 and so on, whose stores are empty. The first three vote.
func newFixture(t *testing.T, nodes int) *fixture {
	f := &fixture{State: statetest.New(t), stores: make(map[string]*status)}
	f.scanner = newScanner(f.M)
	f.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	for i := range nodes {
		id := fmt.Sprint("n", i+1)
		f.Node(id, nil)
		f.have(id)
		if i < 3 {
			f.voters = append(f.voters, id)
		}
	}
	return f
}

// folder returns a folder of the tree shop, whose digest repeats one hex digit.
func folder(digit string) plan.Folder {
	return plan.Folder{Tree: "shop", Digest: "sha256:" + strings.Repeat(digit, 64)}
}

// shop returns a tree with the worker api, which runs the folder with a digit.
func shop(digit string) *tree.Spec {
	spec := statetest.Shop("api")
	spec.Children[0].Program.Files = []tree.Files{{Digest: folder(digit).Digest}}
	return spec
}

func (f *fixture) applyTree(spec *tree.Spec) {
	f.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: spec})
}

func (f *fixture) place(path, node string) {
	var r tree.Request
	f.M.View(func(v fsm.View) { r, _ = v.Request(path) })
	f.Apply(fsm.Command{Type: fsm.TypeAssign, Assign: []tree.Assign{{Path: path, Epoch: r.Epoch, Node: node}}})
}

func (f *fixture) changeVolumes(c fsm.VolumeChange) {
	f.Apply(fsm.Command{Type: fsm.TypeVolume, Volume: &c})
}

func (f *fixture) lose(id string) {
	f.Apply(fsm.Command{Type: fsm.TypeNodeLost, Node: &fsm.NodeRef{ID: id, Boot: "b1"}})
}

// have makes a store report that it keeps exactly the folders with these digits.
func (f *fixture) have(id string, digits ...string) *status {
	st := &status{report: &plan.Report{Arch: "amd64"}, have: make(folderSet), kept: make(folderSet)}
	for _, digit := range digits {
		st.have[folder(digit)], st.kept[folder(digit)] = true, true
	}
	f.stores[id] = st
	return st
}

// fetches makes an empty store report a fetch for which it has a source.
func (f *fixture) fetches(id string, fetch plan.Fetch) {
	st := f.have(id)
	st.report.Fetches = []plan.Fetch{fetch}
	st.accepted.Folders = []plan.Wanted{{Folder: fetch.Folder, Sources: []plan.Peer{{ID: "n1"}}}}
}

func (f *fixture) hang(id string) {
	f.stores[id] = &status{failure: "timeout", failingFor: unreachableAfter}
}

// situation scans what has changed, as a term does.
func (f *fixture) situation() *situation {
	paths, _ := f.M.TakeChanged()
	f.scanner.changed.add(paths)
	stagedTrees := make(map[string]bool)
	for _, spec := range f.stages.specs {
		stagedTrees[spec.tree] = true
	}
	f.scanner.scan(stagedTrees)
	s := &situation{
		self: "n1", roster: f.scanner.roster, voters: f.voters, keepers: make(map[string]bool), volumes: f.scanner.volumes,
		stores: maps.Clone(f.stores), staged: make(map[*stagedSpec]demandSet),
	}
	for _, id := range f.voters {
		s.keepers[id] = true
	}
	s.trees = f.scanner.treeFiles(func(node, name string, files []tree.Files) bool {
		return !s.keepers[node] && s.store(node).hasFiles(name, files)
	})
	for _, spec := range f.stages.specs {
		s.staged[spec] = f.scanner.demandsOf(spec)
	}
	return s
}

// plans describes the folders of all plans, such as "n1:ab n4:(a)". Parentheses mark a prefetch.
func (f *fixture) plans() string {
	s := f.situation()
	plans := planFolders(s)
	var nodes []string
	for _, n := range s.roster.All() {
		text := ""
		for _, w := range plans[n.ID] {
			digit := w.Digest[len(w.Digest)-1:]
			if w.Prefetch {
				digit = "(" + digit + ")"
			}
			text += digit
		}
		if text != "" {
			nodes = append(nodes, n.ID+":"+text)
		}
	}
	return strings.Join(nodes, " ")
}

func (f *fixture) wantPlans(want string) {
	f.T.Helper()
	if got := f.plans(); got != want {
		f.T.Errorf("plans: %s\n  want: %s", got, want)
	}
}
