package statetest

import (
	"testing"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// State is a machine, and the cluster time of its next entry.
type State struct {
	T     testing.TB
	M     *fsm.Machine
	Clock time.Duration
	index uint64
}

// New gives the state of a new cluster.
func New(t testing.TB) *State { return NewCluster(t, "c") }

// NewCluster is like New, for a cluster with the given id.
func NewCluster(t testing.TB, id string) *State {
	s := &State{T: t, M: fsm.New()}
	s.Apply(fsm.Command{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: id}})
	return s
}

// Apply has the machine apply an entry, none of whose commands may be refused.
func (s *State) Apply(cmds ...fsm.Command) {
	s.T.Helper()
	for i, r := range s.applyEntry(cmds) {
		if r.Err != nil {
			s.T.Fatalf("command %d: %v", i, r.Err)
		}
	}
}

// Try applies one command, and returns the error with which it was refused.
func (s *State) Try(cmd fsm.Command) error {
	s.T.Helper()
	return s.applyEntry([]fsm.Command{cmd})[0].Err
}

// Restore replaces the state by a snapshot. Later entries follow the snapshot's.
func (s *State) Restore(snapshot []byte) error {
	err := s.M.Restore(snapshot)
	s.M.View(func(v fsm.View) { s.index, s.Clock = max(s.index, v.Index()), max(s.Clock, v.Clock()) })
	return err
}

func (s *State) applyEntry(cmds []fsm.Command) []fsm.Result {
	s.T.Helper()
	s.index++
	data, err := fsm.Entry{Time: s.Clock, Commands: cmds}.Encode()
	if err != nil {
		s.T.Fatal(err)
	}
	results, err := s.M.Apply(s.index, data)
	if err != nil {
		s.T.Fatal(err)
	}
	return results
}

// Node enters a node; its id is its name.
func (s *State) Node(name string, labels map[string]string) {
	s.T.Helper()
	s.Apply(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: link.Node{
		ID: name, Name: name, Boot: "b1", BootSeq: 1, Labels: labels, CPU: 4000, Memory: 8 << 30,
	}}})
}

// Says enters what a node says of its own health.
func (s *State) Says(id string, h link.Health) {
	var boot string
	s.M.View(func(v fsm.View) {
		n, _ := v.Node(id)
		boot = n.Boot
	})
	s.Apply(fsm.Command{Type: fsm.TypeNodeHealth, Node: &fsm.NodeRef{ID: id, Boot: boot}, Health: &h})
}

// Shop is a tree of permanent workers, none of which may fail twice.
func Shop(ids ...string) *tree.Spec {
	policy := tree.DefaultRestartPolicy()
	policy.MaxRestarts = 0
	spec := &tree.Spec{Name: "shop", Strategy: tree.OneForOne, RestartPolicy: policy, RetryAfter: 10 * time.Second}
	for _, id := range ids {
		spec.Children = append(spec.Children, tree.ChildSpec{
			ID: id, RestartType: tree.Permanent, Program: &tree.Program{Argv: []string{"x"}},
		})
	}
	return spec
}

// Rolling is a tree whose workers run a version, and change one after the other.
func Rolling(version string, ids ...string) *tree.Spec {
	spec := Shop(ids...)
	spec.Update = &tree.UpdatePolicy{Parallel: 1, MinReady: 10 * time.Second, Deadline: time.Minute, AutoRevert: true}
	for i := range spec.Children {
		spec.Children[i].Program = &tree.Program{Argv: []string{version}}
	}
	return spec
}
