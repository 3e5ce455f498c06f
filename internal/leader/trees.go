package leader

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// specKey changes whenever one of the specs that a tree retains does. Specs are never modified in place.
type specKey struct {
	tree              *core.Tree
	version, versions int
	children          *tree.ChildSpec
	rollback          *tree.Spec
}

func specKeyOf(t *core.Tree) specKey {
	key := specKey{tree: t, version: t.Version(), versions: len(t.Versions()), rollback: t.RollbackSpec()}
	if children := t.Spec().Children; len(children) > 0 {
		key.children = &children[0]
	}
	return key
}

// treeCache is what the scanner remembers about one tree.
type treeCache struct {
	name string
	key  specKey
	// current and rollback are the programs of the current spec, and of the spec that a revert would restore. rollback also
	// has the programs that workers keep in a revert.
	current, rollback []program
	// inSpecs has the folders of all specs that the tree retains.
	inSpecs folderSet

	// workers is nil unless the tree uses files or has a staged spec. hosts and runs count its entries.
	workers map[string]worker // by path
	hosts   map[string]map[string]int
	runs    map[run]int
	// prefetchers has the nodes that prefetch for a worker with many eligible nodes, by the worker's path in the spec.
	prefetchers map[string][]string

	// files is nil if it must be computed again.
	files *treeFiles
}

// worker is a worker, or one instance of it.
type worker struct {
	// child is its path in the spec.
	child string
	files []tree.Files
	// nodes are the node that it runs on or is tied to, and the node to which its volumes are moving.
	nodes []string
}

// run is a folder of a worker's current program, and a node of that worker. Each folder also has a run without a node.
type run struct{ node, arch, digest string }

// treeFiles is what one tree asks of the stores. It is immutable.
type treeFiles struct {
	// current has the folders of the current spec, and retained has all folders that the voters must keep.
	current, retained folderSet
	// inUse has the folders of the current spec, of the spec that a revert would restore, and of all workers.
	inUse     folderSet
	demands   demandSet
	hasImages bool // in the current spec
}

// readWorker returns the worker at a path, or false if there is none.
func readWorker(v fsm.View, t *core.Tree, path string) (worker, bool) {
	p := t.Program(path)
	if p == nil {
		return worker{}, false
	}
	w := worker{child: path, files: p.ShippedFolders()}
	if parent := t.Kin(path); parent != "" {
		w.child = parent
	}
	node, _, _ := t.Placed(path)
	if c, found := t.Find(path); found && c.Worker() && len(p.Volumes) == 0 && (c.PerNode() || c.Spec().Stays) {
		node = c.Node()
	}
	w.addNode(node)
	for _, name := range v.VolumesByPath()[path] {
		volume, _ := v.Volume(name)
		transfer, _ := v.TransferOf(name)
		w.addNode(volume.Home)
		w.addNode(transfer.To)
	}
	return w, true
}

func (w *worker) addNode(id string) {
	if id != "" && !slices.Contains(w.nodes, id) {
		w.nodes = append(w.nodes, id)
	}
}

// trackWorkers forgets all workers, so that they can be read again.
func (c *treeCache) trackWorkers() {
	c.workers, c.hosts, c.runs, c.files = make(map[string]worker), make(map[string]map[string]int), make(map[run]int), nil
}

// updateWorker reads the worker at a path again.
func (c *treeCache) updateWorker(v fsm.View, t *core.Tree, path string) {
	old, had := c.workers[path]
	w, has := readWorker(v, t, path)
	if has {
		c.workers[path] = w
		c.countWorker(w, 1)
	} else {
		delete(c.workers, path)
	}
	if had {
		c.countWorker(old, -1)
	}
}

// countWorker adds delta to the counts of a worker. It discards c.files only if an entry appears or disappears.
func (c *treeCache) countWorker(w worker, delta int) {
	changed := false
	for _, f := range w.files {
		changed = addToCount(c.runs, run{arch: f.Arch, digest: f.Digest}, delta) || changed
		for _, node := range w.nodes {
			changed = addToCount(c.runs, run{node: node, arch: f.Arch, digest: f.Digest}, delta) || changed
		}
	}
	for _, node := range w.nodes {
		if c.hosts[w.child] == nil {
			c.hosts[w.child] = make(map[string]int)
		}
		changed = addToCount(c.hosts[w.child], node, delta) || changed
	}
	if changed {
		c.files = nil
	}
}

// addToCount changes a count, and reports whether it was or has become zero.
func addToCount[Key comparable](counts map[Key]int, key Key, delta int) bool {
	before := counts[key]
	counts[key] = before + delta
	if before+delta == 0 {
		delete(counts, key)
	}
	return before == 0 || before+delta == 0
}

// computeFiles returns what the tree asks of the stores.
func (c *treeCache) computeFiles(roster *fsm.Roster) *treeFiles {
	files := &treeFiles{current: foldersOf(c.current), retained: make(folderSet), demands: make(demandSet)}
	files.hasImages = slices.ContainsFunc(c.current, program.hasImage)
	files.inUse = foldersOf(slices.Concat(c.current, c.rollback))
	maps.Copy(files.retained, c.inSpecs)
	for r := range c.runs {
		f := plan.Folder{Tree: c.name, Digest: r.digest}
		files.retained[f], files.inUse[f] = true, true
		if r.node != "" {
			files.demands[demand{node: r.node, arch: r.arch, folder: f, urgency: forChild}] = true
		}
	}
	c.addDemands(files.demands, c.current, roster, forUpdate)
	c.addDemands(files.demands, c.rollback, roster, forFailover)
	return files
}

// addDemands asks for the folders of programs on the nodes that would run them if their spec were the current one, and on
// the nodes that they may fail over to.
func (c *treeCache) addDemands(demands demandSet, programs []program, roster *fsm.Roster, onHosts urgency) {
	for _, p := range programs {
		for node := range c.hosts[p.path] {
			demands.add(node, c.name, p.files(), onHosts)
		}
		switch {
		case p.spec.EachNode:
			for _, node := range p.eligibleNodes(roster, fsm.MaxNodes) {
				demands.add(node, c.name, p.files(), onHosts)
			}
		case p.failsOver():
			nodes := p.eligibleNodes(roster, maxPrefetchers+1)
			if len(nodes) > maxPrefetchers {
				nodes = c.prefetchers[p.path]
			}
			for _, node := range nodes {
				demands.add(node, c.name, p.files(), forFailover)
			}
		}
	}
}
