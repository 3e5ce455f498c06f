package leader

import (
	"maps"
	"slices"
	"sync"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// workersPerView is how many workers the scanner reads before it releases the lock on the state.
const workersPerView = 512

// scanner follows the replicated state, and keeps what the plans depend on. It reads all workers of a tree when the
// tree's spec has changed, and otherwise only the paths that changed.
type scanner struct {
	machine *fsm.Machine
	changed changedPaths

	// These are as of the last scan.
	index, generation uint64
	roster            *fsm.Roster
	volumes           *volumeState
	trees             map[string]*treeCache
	// tracked has the trees whose workers are known: those that use files or have a staged spec.
	tracked map[string]*treeCache
}

// changedPaths collects paths between two scans. Its methods may be called concurrently.
type changedPaths struct {
	mu    sync.Mutex
	trees map[string]bool // paths of other trees are ignored
	paths map[string]bool
}

// add records the paths of the followed trees, and reports whether there were any.
func (c *changedPaths) add(paths []string) (added bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.trees) == 0 {
		return false
	}
	for _, path := range paths {
		if c.trees[tree.TreeName(path)] {
			c.paths[path], added = true, true
		}
	}
	return added
}

func (c *changedPaths) setFollowed(treeName string, follow bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if follow {
		c.trees[treeName] = true
	} else {
		delete(c.trees, treeName)
	}
}

func (c *changedPaths) take() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.paths) == 0 {
		return nil
	}
	paths := slices.Collect(maps.Keys(c.paths))
	c.paths = make(map[string]bool)
	return paths
}

func newScanner(m *fsm.Machine) *scanner {
	return &scanner{
		machine: m, roster: new(fsm.Roster), volumes: new(volumeState),
		changed: changedPaths{trees: make(map[string]bool), paths: make(map[string]bool)},
		trees:   make(map[string]*treeCache), tracked: make(map[string]*treeCache),
	}
}

// retainedSpecs are the specs of a tree. They stay valid after a View.
type retainedSpecs struct {
	key      specKey
	current  tree.Spec
	versions []core.Version
	kept     []tree.Spec
}

// scan brings the scanner up to date. staged names the trees whose workers must be known even if they use no files.
func (s *scanner) scan(staged map[string]bool) {
	var edited []retainedSpecs
	s.machine.View(func(v fsm.View) { edited = s.readChanges(v) })
	for _, specs := range edited {
		s.loadTree(specs, staged[specs.current.Name])
	}
	for name := range staged {
		if c := s.trees[name]; c != nil && s.tracked[name] == nil {
			s.loadWorkers(c, true)
		}
	}
	s.updateWorkers(s.changed.take())
	for name, c := range s.tracked {
		if len(c.inSpecs) == 0 && len(c.runs) == 0 && !staged[name] {
			s.untrack(c)
		}
	}
}

// readChanges reads the nodes and the volumes, and returns the specs of the trees that are new or were edited.
func (s *scanner) readChanges(v fsm.View) (edited []retainedSpecs) {
	if v.Index() == s.index && v.Generation() == s.generation {
		return nil
	}
	names := v.ChangedSince(s.index)
	if v.Generation() != s.generation { // the first scan, or a restore
		names = v.TreeNames()
	}
	if v.Roster() != s.roster {
		for _, c := range s.tracked {
			c.files = nil
		}
	}
	s.index, s.generation, s.roster, s.volumes = v.Index(), v.Generation(), v.Roster(), readVolumes(v, s.volumes)
	s.forgetTrees(func(name string) bool { return v.Tree(name) == nil })
	for _, name := range names {
		t := v.Tree(name)
		if key, c := specKeyOf(t), s.trees[name]; c == nil || c.key != key {
			edited = append(edited, retainedSpecs{key: key, current: t.Spec(), versions: t.Versions(), kept: t.KeptSpecs()})
		}
	}
	return edited
}

func (s *scanner) forgetTrees(isGone func(name string) bool) {
	for name, c := range s.trees {
		if isGone(name) {
			s.untrack(c)
			delete(s.trees, name)
		}
	}
}

func (s *scanner) untrack(c *treeCache) {
	s.changed.setFollowed(c.name, false)
	delete(s.tracked, c.name)
	c.workers, c.hosts, c.runs, c.prefetchers, c.files = nil, nil, nil, nil, nil
}

// loadTree reads a tree that is new or was edited.
func (s *scanner) loadTree(specs retainedSpecs, staged bool) {
	name := specs.current.Name
	c := s.trees[name]
	if c == nil {
		c = &treeCache{name: name}
		s.trees[name] = c
	}
	c.key, c.current, c.rollback = specs.key, programsOf(&specs.current), programsOf(specs.key.rollback)
	for i := range specs.kept {
		c.rollback = append(c.rollback, programsOf(&specs.kept[i])...)
	}
	c.inSpecs = foldersOf(slices.Concat(c.current, c.rollback))
	for i := range specs.versions {
		maps.Copy(c.inSpecs, foldersOf(programsOf(&specs.versions[i].Spec)))
	}
	s.loadWorkers(c, staged || len(c.inSpecs) > 0)
}

// loadWorkers reads all workers of a tree. Unless always is set, it skips trees without shipped files.
func (s *scanner) loadWorkers(c *treeCache, always bool) {
	s.changed.setFollowed(c.name, true) // first, so that no change is missed
	var paths []string
	s.machine.View(func(v fsm.View) {
		t := v.Tree(c.name)
		if t == nil {
			return
		}
		if !always {
			visitWorkers(t, func(path string) {
				always = always || isShipped(t.Program(path))
			})
		}
		if always {
			visitWorkers(t, func(path string) { paths = append(paths, path) })
		}
	})
	if !always {
		s.untrack(c)
		return
	}
	c.trackWorkers()
	s.tracked[c.name] = c
	s.updateWorkers(paths)
}

// visitWorkers visits the paths of a tree's workers, including those that were removed from the spec and still stop. It
// may visit a path twice.
func visitWorkers(t *core.Tree, visit func(path string)) {
	for c := range t.Inspect() {
		if c.Worker() {
			visit(c.Path())
		}
	}
	if _, leaving := t.Size(); leaving > 0 {
		t.EachPlaced(func(path, _ string) { visit(path) })
	}
}

func (s *scanner) updateWorkers(paths []string) {
	for some := range slices.Chunk(paths, workersPerView) {
		s.machine.View(func(v fsm.View) {
			for _, path := range some {
				name := tree.TreeName(path)
				if c, t := s.tracked[name], v.Tree(name); c != nil && t != nil {
					c.updateWorker(v, t, path)
				}
			}
		})
	}
}

// treeFiles returns what each tree asks of the stores, by name. It computes only what has changed. hasFiles is used to
// choose prefetchers; while it is nil, none are chosen.
func (s *scanner) treeFiles(hasFiles func(node, treeName string, files []tree.Files) bool) map[string]*treeFiles {
	all := make(map[string]*treeFiles, len(s.tracked))
	in := placement.Input{HasFiles: hasFiles}
	for name, c := range s.tracked {
		if c.files == nil {
			if short := c.dropStalePrefetchers(s.roster); len(short) > 0 && hasFiles != nil {
				if in.Nodes == nil {
					s.machine.View(func(v fsm.View) { in.Nodes = placementNodes(v) })
				}
				c.addPrefetchers(short, in)
			}
			c.files = c.computeFiles(s.roster)
		}
		all[name] = c.files
	}
	return all
}

// demandsOf returns the nodes that should have the folders of a staged spec before it is applied.
func (s *scanner) demandsOf(staged *stagedSpec) demandSet {
	c := s.tracked[staged.tree]
	if c == nil {
		c = &treeCache{name: staged.tree}
	}
	demands := make(demandSet)
	c.addDemands(demands, staged.programs, s.roster, forUpdate)
	return demands
}
