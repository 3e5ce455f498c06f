package recovery

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/node"
)

// dateTimeLayout formats a time for people, with its date and zone.
const dateTimeLayout = "2006-01-02 15:04:05 -07:00"

// Voter is a server of raft's configuration that votes.
type Voter struct {
	ID      string `json:"id"`
	Address string `json:"address"`
}

// Dir describes one data dir.
type Dir struct {
	Path    string  `json:"path"`
	Node    string  `json:"node,omitempty"` // the node's name
	ID      string  `json:"id,omitempty"`
	Cluster string  `json:"cluster,omitempty"`
	Index   uint64  `json:"index"` // last index in log and snapshot
	Term    uint64  `json:"term"`  // term of the last entry
	Voters  []Voter `json:"voters,omitempty"`
	Copy    bool    `json:"copy,omitempty"` // the node has no vote, but copied the log

	address string // the node's own address in this configuration
	Error   string `json:"error,omitempty"`
}

// State summarizes the state with which the cluster would continue.
type State struct {
	Generation uint64     `json:"generation"`
	Nodes      []string   `json:"nodes"`
	Trees      []TreeSize `json:"trees"`
	// Wall is when the last entry was written.
	Wall time.Time `json:"wall,omitzero"`

	volumes []fsm.Volume
	grants  []string // the names of those who have access
}

// TreeSize is a tree and its number of children.
type TreeSize struct {
	Name     string `json:"name"`
	Children int    `json:"children"`
}

// Report is the result of reading the given dirs.
type Report struct {
	// Dirs are in the given order. The first is the one to recover.
	Dirs []Dir `json:"dirs"`
	// Furthest is the path of the dir with the most recent log.
	Furthest string `json:"furthest"`
	// Missing are the voters in the first dir's configuration whose dirs were not given or
	// cannot be read.
	Missing []Voter `json:"missing"`
	State   State   `json:"state"`
}

// Read reads the data dirs of stopped nodes and changes nothing. The first dir must be readable
// and belong to a voter, or to a node that keeps a copy.
func Read(dirs []string) (Report, error) {
	var r Report
	for _, path := range dirs {
		r.Dirs = append(r.Dirs, inspectDataDir(path))
	}
	first := r.Dirs[0]
	if first.Error != "" {
		return r, fmt.Errorf("cannot recover %s: %s", first.Path, first.Error)
	}
	if first.address == "" {
		return r, fmt.Errorf("cannot recover %s: node %s is not a voter and keeps no copy, so it does not have the whole state; give the data dir of one of %s",
			first.Path, first.Node, formatVoterIDs(first.Voters))
	}
	best := first
	for _, d := range r.Dirs[1:] {
		if d.Error == "" && d.Cluster != first.Cluster {
			return r, fmt.Errorf("cannot recover %s of cluster %s: %s belongs to cluster %s", first.Path, first.Cluster, d.Path, d.Cluster)
		}
		if d.Error == "" && hasNewerLog(d, best) {
			best = d
		}
	}
	r.Furthest = best.Path
	for _, v := range first.Voters {
		if !slices.ContainsFunc(r.Dirs, func(d Dir) bool { return d.Error == "" && d.ID == v.ID }) {
			r.Missing = append(r.Missing, v)
		}
	}
	var err error
	r.State, err = readState(first.Path)
	return r, err
}

// hasNewerLog reports whether a's log is more recent than b's. Like raft, it compares first the term and
// then the length.
func hasNewerLog(a, b Dir) bool {
	return cmp.Or(cmp.Compare(a.Term, b.Term), cmp.Compare(a.Index, b.Index)) > 0
}

func inspectDataDir(path string) Dir {
	d := Dir{Path: path}
	s, err := node.Load(path)
	if err != nil {
		d.Error = err.Error()
		return d
	}
	d.Node, d.ID, d.Cluster = s.Name, s.ID, s.ClusterID
	info, err := raftstore.Inspect(filepath.Join(path, "raft"))
	if err != nil {
		d.Error = err.Error()
		return d
	}
	d.Index, d.Term = info.Reach(), info.LastTerm
	for _, s := range info.Configuration.Servers {
		votes := raftstore.Votes(s)
		if votes {
			d.Voters = append(d.Voters, Voter{string(s.ID), string(s.Address)})
		}
		if string(s.ID) == d.ID {
			d.address, d.Copy = string(s.Address), !votes
		}
	}
	return d
}

func (d Dir) otherVoterIDs() (ids []string) {
	for _, v := range d.Voters {
		if v.ID != d.ID {
			ids = append(ids, v.ID)
		}
	}
	return ids
}

func formatVoterIDs(voters []Voter) string {
	if len(voters) == 0 {
		return "the voters"
	}
	var ids []string
	for _, v := range voters {
		ids = append(ids, v.ID)
	}
	return strings.Join(ids, ", ")
}

func readState(dir string) (State, error) {
	store, err := raftstore.Load(filepath.Join(dir, "raft"))
	if err != nil {
		return State{}, fmt.Errorf("cannot read %s: %w", dir, err)
	}
	m, err := cluster.Replay(store)
	if err = errors.Join(err, store.Close()); err != nil {
		return State{}, fmt.Errorf("cannot read the state in %s: %w", dir, err)
	}
	return summarizeState(m), nil
}

func summarizeState(m *fsm.Machine) State {
	st := State{Nodes: []string{}, Trees: []TreeSize{}}
	m.View(func(v fsm.View) {
		st.Generation, st.volumes = v.Generation(), v.Volumes()
		if v.Wall() > 0 {
			st.Wall = time.UnixMilli(v.Wall())
		}
		for _, g := range v.Access().Grants {
			if !g.Ended(v.Clock()) {
				st.grants = append(st.grants, g.Name)
			}
		}
		for _, n := range v.Nodes() {
			st.Nodes = append(st.Nodes, fmt.Sprintf("%s (%s)", n.Name, n.State))
		}
		for _, name := range v.TreeNames() {
			size := 0
			for _, ch := range v.Tree(name).Children() {
				if !ch.Supervisor {
					size++
				}
			}
			st.Trees = append(st.Trees, TreeSize{name, size})
		}
	})
	return st
}

// Check returns an error if it would be wrong to recover the first dir.
func (r Report) Check() error {
	first := r.Dirs[0]
	readable := len(first.Voters) - len(r.Missing)
	switch {
	case len(first.Voters) == 1 && !first.Copy:
		return fmt.Errorf("node %s is the only voter already, so there is nothing to recover; start it: selfware-node run --data %s", first.Node, first.Path)
	case readable > len(first.Voters)/2:
		return fmt.Errorf("these dirs hold %d of the %d voters, a majority: start those nodes instead, and nothing is lost; add --force to recover anyway", readable, len(first.Voters))
	case r.Furthest != first.Path:
		return fmt.Errorf("%s has newer data than %s: recover from the newer data dir, or add --force to lose the newer changes", r.Furthest, first.Path)
	}
	return nil
}

// Print prints the report and what would be lost.
func (r Report) Print(w io.Writer) {
	first := r.Dirs[0]
	for _, d := range r.Dirs {
		if d.Error != "" {
			fmt.Fprintf(w, "%s: cannot be read: %s\n", d.Path, d.Error)
			continue
		}
		mark := ""
		if d.Path == r.Furthest && len(r.Dirs) > 1 {
			mark = "  <- newest data"
		}
		fmt.Fprintf(w, "%s: node %s, last index %d of term %d%s\n", d.Path, d.ID, d.Index, d.Term, mark)
	}
	fmt.Fprintf(w, "voters of cluster %s: %s\n", first.Cluster, formatVoterIDs(first.Voters))
	for _, v := range r.Missing {
		fmt.Fprintf(w, "  not here: %s at %s\n", v.ID, v.Address)
	}
	fmt.Fprintf(w, "the state in %s: generation %d\n  nodes: %s\n  trees:", first.Path, r.State.Generation, strings.Join(r.State.Nodes, ", "))
	for _, t := range r.State.Trees {
		fmt.Fprintf(w, " %s (%d children)", t.Name, t.Children)
	}
	if len(r.State.Trees) == 0 {
		fmt.Fprint(w, " none")
	}
	fmt.Fprintf(w, "\nIf node %s is made the only voter:\n", first.Node)
	fmt.Fprintf(w, "  - changes that other nodes accepted after index %d are lost; every entry in this log becomes final, even if it was never confirmed\n", first.Index)
	if first.Copy {
		fmt.Fprintf(w, "  - %s was not a voter, so its copy may lack the latest changes: its last entry is from %s\n", first.Node, r.State.Wall.Format(dateTimeLayout))
	}
	if len(r.State.grants) > 0 {
		fmt.Fprintf(w, "  - these have access, even if one of the lost changes revoked it: %s;\n"+
			"    to revoke it again, run `selfware-node access remove NAME`\n", strings.Join(r.State.grants, ", "))
	}
	fmt.Fprint(w, "  - all other nodes must be stopped first, and join again with empty data dirs;\n"+
		"    run recover on none of them, because each recovery makes a cluster of its own\n")
	r.printVolumesOfOtherNodes(w)
	if others := first.otherVoterIDs(); len(others) > 0 {
		fmt.Fprintf(w, "  - keep these voters off until their data dirs are empty: %s;\n"+
			"    they retire once they have reached %s, but until then they can form a second cluster,\n"+
			"    which runs every child again, even an exclusive one\n", strings.Join(others, ", "), first.Node)
	}
	fmt.Fprintf(w, "  - new fencing tokens follow the clock of %s, so check that it is right\n", first.Node)
}

// printVolumesOfOtherNodes names the volumes whose nodes will have other ids after they have joined again.
func (r Report) printVolumesOfOtherNodes(w io.Writer) {
	var elsewhere []string
	for _, v := range r.State.volumes {
		if v.Home != r.Dirs[0].ID {
			elsewhere = append(elsewhere, v.Name+" on "+v.HomeName)
		}
	}
	if len(elsewhere) > 0 {
		fmt.Fprintf(w, "  - the children of these volumes wait until you import them again: %s;\n"+
			"    the data stays in each node's store, so do not delete that; see `selfware-node volumes import --help`\n", strings.Join(elsewhere, ", "))
	}
}

// Write makes the node of the first dir the only voter of its cluster.
func (r Report) Write() error {
	d := r.Dirs[0]
	settings, err := node.Load(d.Path)
	if err != nil {
		return err
	}
	store, err := raftstore.Open(raftstore.Config{Dir: filepath.Join(d.Path, "raft")})
	if err != nil {
		return err
	}
	// Write the new cluster id first. With the old id, the voters that were left behind could overwrite
	// this node.
	err = node.Recovered(d.Path)
	if err == nil {
		err = cluster.Recover(store, d.ID, d.address, settings.Profile)
	}
	return errors.Join(err, store.Close())
}
