package api

import (
	"fmt"
	"math"
	"runtime"
	"strings"
	"testing"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// riskState is a cluster with the trees small, large and saas, which the commands of listRiskCommands change.
type riskState struct {
	*statetest.State
	small, large *tree.Spec
}

// newRiskState returns a state that also has otherTrees trees with five volumes each. The pool of saas has names names.
func newRiskState(t testing.TB, otherTrees, names int) riskState {
	s := riskState{State: statetest.New(t)}
	s.Apply(fsm.Command{Type: fsm.TypeLevel, Scale: &fsm.Scale{Size: fsm.MaxLevel}})
	s.Node("n1", nil)
	s.Node("n2", nil)
	s.small, s.large = s.applyWorkers("small", 2, 1000), s.applyWorkers("large", 500, 2000)
	for i := range otherTrees {
		s.applyWorkers(fmt.Sprint("other", i), 5, 3000+5*i)
	}
	s.applyFile("name: saas\nchildren:\n  - {id: tenants, pool: {named: true, max: 5000, template: {run: [x], volumes: [data]}}}\n")
	for i := range names {
		s.Apply(fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: "saas/tenants", Add: []string{fmt.Sprint("c", i)}}})
		s.createVolume(fmt.Sprint("saas/data/c", i))
	}
	return s
}

// applyWorkers applies a tree in which each worker has a port and a volume.
func (s riskState) applyWorkers(name string, workers, firstPort int) *tree.Spec {
	var text strings.Builder
	fmt.Fprintf(&text, "name: %s\nchildren:\n", name)
	for i := range workers {
		fmt.Fprintf(&text, "  - {id: w%d, run: [x], replicas: 1, volumes: [v%[1]d], ports: {main: {at: %d}}}\n", i, firstPort+i)
	}
	file := s.applyFile(text.String())
	for i := range workers {
		s.createVolume(fmt.Sprint(name, "/v", i))
	}
	return file
}

func (s riskState) applyFile(text string) *tree.Spec {
	file, err := spec.Parse("tree.yaml", []byte(text))
	if err != nil {
		s.T.Fatal(err)
	}
	s.Apply(fsm.Command{Type: fsm.TypeApplyTree, Tree: &file})
	return &file
}

func (s riskState) createVolume(name string) {
	s.Apply(fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeCreate, Volumes: []string{name}, Node: "n1"}})
	var creation fsm.Transfer
	s.M.View(func(v fsm.View) { creation, _ = v.TransferOf(name) })
	s.Apply(fsm.Command{Type: fsm.TypeVolume, Volume: &fsm.VolumeChange{Op: fsm.VolumeCommit, Transfer: creation.Generation}})
}

func (s riskState) listRiskCommands() map[string]fsm.Command {
	return map[string]fsm.Command{
		"apply-small": {Type: fsm.TypeApplyTree, Tree: s.small},
		"apply-large": {Type: fsm.TypeApplyTree, Tree: s.large},
		"add-name":    {Type: fsm.TypeNames, Names: &fsm.Names{Path: "saas/tenants", Add: []string{"acme"}}},
		"scale":       {Type: fsm.TypeScale, Scale: &fsm.Scale{Path: "small/w0", Size: 2}},
		"move":        {Type: fsm.TypeVerb, Verb: &fsm.Verb{Verb: "move", Path: "small/w0", To: "n2"}},
	}
}

func BenchmarkListRisks(b *testing.B) {
	for _, size := range []struct{ trees, names int }{{0, 2}, {500, 3000}} {
		s := newRiskState(b, size.trees, size.names)
		commands := s.listRiskCommands()
		for _, name := range sortedKeys(commands) {
			b.Run(fmt.Sprintf("trees=%d/%s", size.trees+3, name), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					s.M.View(func(v fsm.View) { listRisks(v, commands[name]) })
				}
			})
		}
	}
}

func TestRisksCostNoMoreBesideOtherTrees(t *testing.T) {
	countBytes := func(s riskState, cmd fsm.Command) uint64 {
		least := uint64(math.MaxUint64) // other goroutines may allocate too
		for range 5 {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			s.M.View(func(v fsm.View) { listRisks(v, cmd) })
			runtime.ReadMemStats(&after)
			least = min(least, after.TotalAlloc-before.TotalAlloc)
		}
		return least
	}
	few, many := newRiskState(t, 0, 2), newRiskState(t, 40, 200)
	for name, cmd := range few.listRiskCommands() {
		if alone, beside := countBytes(few, cmd), countBytes(many, cmd); beside > alone+alone/10 {
			t.Errorf("%s allocates %d bytes in a small cluster, and %d in a large one", name, alone, beside)
		}
	}
}
