package replay

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/tree"
)

// Config describes what to replay.
type Config struct {
	// Dir is the data dir of a stopped node. Log is used instead if only its raft.db is at
	// hand, with the folders wal and snapshots next to it.
	Dir, Log string
	// Policy, if set, is a tree whose policies are tried on the tree with the same name.
	Policy *tree.Spec
}

// Report has the decisions, and those that other policies would have led to.
type Report struct {
	// Snapshot is the index of the snapshot with which the replay starts; 0 if the log is
	// complete. Last is the last entry.
	Snapshot uint64 `json:"snapshot"`
	Last     uint64 `json:"last"`
	Entries  int    `json:"entries"`
	Lines    []Line `json:"lines"`
	// Tree is the tree with other policies; empty if there is none. Departures are the children
	// that would have been treated differently, in the order of the first difference.
	Tree       string      `json:"tree,omitempty"`
	Departures []Departure `json:"departures,omitempty"`
	// Kept lists other differences between the file and the last version of the tree in the
	// log. They were not tried.
	Kept []Kept `json:"kept,omitempty"`
}

// Mark is the kind of a line in a comparison.
type Mark string

const (
	Same   Mark = ""  // decided in both cases
	Was    Mark = "-" // decided, but not with the other policies
	Would  Mark = "+" // only decided with the other policies
	Beyond Mark = "?" // decided, after the child's first difference: not compared
)

// Line is one record of the event stream.
type Line struct {
	Mark     Mark          `json:"mark,omitempty"`
	Index    uint64        `json:"index"`
	Time     time.Duration `json:"time"` // cluster time
	Wall     int64         `json:"wall"` // the leader's, in Unix milliseconds
	Verdict  tree.Verdict  `json:"verdict,omitempty"`
	Path     string        `json:"path,omitempty"`
	Node     string        `json:"node,omitempty"`
	Sentence string        `json:"sentence"`
}

// Departure is the first entry at which a child would have been treated differently.
type Departure struct {
	Path  string `json:"path"`
	Index uint64 `json:"index"`
}

// Read replays a log. It writes nothing except a temporary copy.
func Read(cfg Config) (Report, error) {
	p := &player{m: fsm.New(), policy: cfg.Policy, diverged: make(map[string]bool)}
	if err := readLog(cfg, p.m, p.replayEntry); err != nil {
		return p.Report, err
	}
	p.replaceNodeIDsWithNames()
	return p.Report, p.checkNotEmpty()
}

// readLog copies the log, loads its last snapshot into m, and calls each for every later entry.
func readLog(cfg Config, m *fsm.Machine, each func(index uint64, data []byte) error) error {
	dir, err := raftStoreDir(cfg)
	if err != nil {
		return err
	}
	tmp, err := os.MkdirTemp("", "selfware-replay-")
	if err != nil {
		return fmt.Errorf("cannot replay %s: %w", dir, err)
	}
	defer os.RemoveAll(tmp)
	if err := raftstore.Copy(dir, tmp); err != nil {
		if errors.Is(err, raftstore.ErrInUse) {
			err = fmt.Errorf("%w; stop its node first", err)
		}
		return fmt.Errorf("cannot replay: %w", err)
	}
	store, err := raftstore.Open(raftstore.Config{Dir: tmp})
	if err != nil {
		return fmt.Errorf("cannot replay %s: %w", dir, err)
	}
	defer store.Close()
	if err := cluster.ReadLog(store, m, math.MaxUint64, each); err != nil {
		return fmt.Errorf("cannot replay %s: %w", dir, err)
	}
	return nil
}

// replaceNodeIDsWithNames replaces node ids in the report with the names that are known at the end of
// the log.
func (p *player) replaceNodeIDsWithNames() {
	var pairs []string
	p.m.View(func(v fsm.View) {
		for _, n := range v.Nodes() {
			if !n.Succeeded {
				pairs = append(pairs, n.ID, n.Name)
			}
		}
	})
	names := strings.NewReplacer(pairs...)
	for i := range p.Lines {
		l := &p.Lines[i]
		l.Node, l.Sentence = names.Replace(l.Node), names.Replace(l.Sentence)
	}
}

// raftStoreDir returns the directory of the store to replay.
func raftStoreDir(cfg Config) (string, error) {
	if cfg.Log == "" {
		_, err := node.Load(cfg.Dir)
		return filepath.Join(cfg.Dir, "raft"), err
	}
	if filepath.Base(cfg.Log) != "raft.db" {
		return "", fmt.Errorf("cannot replay %s: the file must be named raft.db, with its folders wal and snapshots next to it if it has any", cfg.Log)
	}
	return filepath.Dir(cfg.Log), nil
}

// player runs the log through one state machine, and through a second one with the other
// policies.
type player struct {
	Report
	m      *fsm.Machine
	seen   recordPosition
	begun  bool
	policy *tree.Spec
	// other is the state machine with the other policies. diverged are the children that are no
	// longer compared.
	other     *fsm.Machine
	otherSeen recordPosition
	diverged  map[string]bool
	tried     bool // the tree appears in the log
}

// recordPosition is a position in the stream of records.
type recordPosition struct {
	index uint64
	n     int
}

func (p *player) replayEntry(index uint64, data []byte) error {
	if !p.begun {
		if err := p.startFromSnapshot(); err != nil {
			return err
		}
	}
	if _, err := p.m.Apply(index, data); err != nil {
		return err
	}
	p.Last, p.Entries = index, p.Entries+1
	was := readNewRecords(p.m, &p.seen)
	if p.other == nil {
		for _, r := range was {
			p.Lines = append(p.Lines, recordToLine(r, Same))
		}
		return nil
	}
	if err := p.applyWithPolicy(index, data); err != nil {
		return err
	}
	p.compareDecisions(index, was, readNewRecords(p.other, &p.otherSeen))
	return nil
}

// startFromSnapshot prepares the replay, beginning at the snapshot if there is one.
func (p *player) startFromSnapshot() error {
	p.begun = true
	p.m.View(func(v fsm.View) { p.Snapshot = v.Index() })
	readNewRecords(p.m, &p.seen) // skip what was decided before the snapshot
	if p.policy == nil {
		return nil
	}
	p.Tree, p.other = p.policy.Name, fsm.New()
	state, err := p.m.Snapshot()
	if err == nil && p.Snapshot > 0 {
		err = p.other.Restore(state)
	}
	if err == nil {
		err = p.applyPolicyToSnapshot()
	}
	readNewRecords(p.other, &p.otherSeen)
	return err
}

// applyPolicyToSnapshot applies the other policies to the tree in the snapshot.
func (p *player) applyPolicyToSnapshot() error {
	var now *tree.Spec
	p.m.View(func(v fsm.View) {
		if t := v.Tree(p.Tree); t != nil {
			spec := t.Spec()
			now = &spec
		}
	})
	if now == nil {
		return nil
	}
	var e fsm.Entry
	e.Commands = []fsm.Command{{Type: fsm.TypeApplyTree, Tree: now}}
	return p.applyToOtherMachine(p.Snapshot, e)
}

// applyWithPolicy applies an entry with the other policies.
func (p *player) applyWithPolicy(index uint64, data []byte) error {
	e, err := fsm.DecodeEntry(data)
	if err != nil {
		return err
	}
	return p.applyToOtherMachine(index, e)
}

func (p *player) applyToOtherMachine(index uint64, e fsm.Entry) error {
	var cmds []fsm.Command
	for _, c := range e.Commands {
		switch {
		case c.Type == fsm.TypeChecksum:
			continue // it belongs to the original state
		case c.Type == fsm.TypeApplyTree && c.Tree.Name == p.Tree:
			tree, kept := withPolicies(*c.Tree, *p.policy)
			c.Tree, p.tried, p.Kept = &tree, true, kept
			if err := tree.Validate(); err != nil {
				return fmt.Errorf("the tree of log index %d is not valid with these policies: %w", index, err)
			}
		}
		c.If = "" // the tag belongs to the original tree
		cmds = append(cmds, c)
	}
	e.Commands = cmds
	data, err := e.Encode()
	if err == nil {
		_, err = p.other.Apply(index, data)
	}
	return err
}

// checkNotEmpty returns an error if nothing was replayed or compared.
func (p *player) checkNotEmpty() error {
	if p.Entries == 0 {
		return fmt.Errorf("cannot replay: the log has no entries after its snapshot")
	}
	if p.policy != nil && !p.tried {
		var names []string
		p.m.View(func(v fsm.View) { names = v.TreeNames() })
		return fmt.Errorf("cannot compare: the log has no tree %q; at the end of the log the trees are: %s", p.Tree, strings.Join(names, ", "))
	}
	return nil
}

// readNewRecords returns the records after the position seen, and advances that position.
func readNewRecords(m *fsm.Machine, seen *recordPosition) (records []fsm.Record) {
	m.View(func(v fsm.View) { records, _ = v.Records(seen.index, seen.n, math.MaxInt32) })
	if len(records) > 0 {
		last := records[len(records)-1]
		*seen = recordPosition{last.Index, last.N}
	}
	return records
}

func recordToLine(r fsm.Record, mark Mark) Line {
	l := Line{Mark: mark, Index: r.Index, Time: r.Time, Wall: r.Wall, Node: r.Node, Sentence: r.Sentence}
	if d := r.Decision; d != nil {
		l.Verdict, l.Path, l.Node = d.Verdict, d.Path, d.Node
	}
	return l
}
