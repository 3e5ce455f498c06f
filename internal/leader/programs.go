package leader

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// maxPrefetchers is the largest number of eligible nodes that all prefetch a child's folder. If there are more, only
// prefetcherCount nodes do.
const (
	maxPrefetchers  = 8
	prefetcherCount = 2
)

// program is a worker of a spec that has files or an image. It stands for all instances of the worker.
type program struct {
	path string
	spec *tree.ChildSpec
	// isPrivate is like tree.Request.Private.
	isPrivate bool
}

// programsOf returns the workers of a spec that have files or an image. spec may be nil.
func programsOf(spec *tree.Spec) []program {
	if spec == nil {
		return nil
	}
	all := appendPrograms(nil, spec.Name, spec.Children)
	for i := range all {
		all[i].isPrivate = spec.HasLevel9Rules && all[i].spec.Program.HasPrivateData()
	}
	return all
}

func appendPrograms(all []program, parent string, children []tree.ChildSpec) []program {
	for i := range children {
		c := &children[i]
		if isShipped(c.Program) {
			all = append(all, program{path: parent + "/" + c.ID, spec: c})
		}
		if len(c.Children) > 0 {
			all = appendPrograms(all, parent+"/"+c.ID, c.Children)
		}
	}
	return all
}

// isShipped reports whether a program has files or an image, even if they were not uploaded. p may be nil.
func isShipped(p *tree.Program) bool { return p != nil && (len(p.Files) > 0 || p.Container != nil) }

func (p program) hasImage() bool { return p.spec.Program.Container != nil }

func (p program) files() []tree.Files { return p.spec.Program.ShippedFolders() }

// foldersFor returns the folders that a node with this architecture needs, out of files. It returns false if files has
// nothing for that architecture.
func foldersFor(treeName string, files []tree.Files, arch string) ([]plan.Folder, bool) {
	needed, found := tree.FoldersFor(files, arch)
	set := make(folderSet)
	set.addFiles(treeName, needed)
	return set.sorted(), found
}

// failsOver reports whether the cluster may start the worker on another node without notice.
func (p program) failsOver() bool {
	return !p.spec.EachNode && !p.spec.Stays && (len(p.spec.Program.Volumes) == 0 || p.spec.Program.Mirror > 0)
}

// isEligible reports whether a node may get the worker, if it has room.
func (p program) isEligible(n *fsm.Node) bool {
	if !n.Eligible() || n.Labels[tree.EmbeddedLabel] != "" {
		return false
	}
	return p.spec.Placement.NeedsAreMet(n.Labels) && (!p.isPrivate || n.MayHoldPrivateData(&p.spec.Placement))
}

// eligibleNodes returns the ids of the first limit nodes that are eligible for the worker.
func (p program) eligibleNodes(roster *fsm.Roster, limit int) (ids []string) {
	for _, n := range roster.All() {
		if len(ids) < limit && p.isEligible(n) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// folderSet is a set of folders.
type folderSet map[plan.Folder]bool

// foldersOf returns the folders of the programs, for all architectures.
func foldersOf(programs []program) folderSet {
	set := make(folderSet)
	for _, p := range programs {
		set.addFiles(tree.TreeName(p.path), p.files())
	}
	return set
}

func (s folderSet) addFiles(treeName string, files []tree.Files) {
	for _, f := range files {
		s[plan.Folder{Tree: treeName, Digest: f.Digest}] = true
	}
}

func (s folderSet) sorted() []plan.Folder {
	return slices.SortedFunc(maps.Keys(s), plan.Folder.Compare)
}

// urgency says why a node keeps a folder. A node fetches the folders with the lowest urgency value first.
type urgency int

const (
	forChild    urgency = iota // a child on the node runs it, or waits for it
	forUpdate                  // a child on the node will run it after an update
	forMajority                // the node is a raft server, and the folder is current or staged
	forHistory                 // the node is a raft server, and the folder is for a rollback
	forFailover                // a child may fail over to the node
)

// demand asks a node to keep a folder, if the folder is for the node's architecture.
type demand struct {
	node    string
	arch    string // empty for all architectures
	folder  plan.Folder
	urgency urgency
}

// demandSet is a set of demands.
type demandSet map[demand]bool

func (s demandSet) add(node, treeName string, files []tree.Files, u urgency) {
	for _, f := range files {
		s[demand{node: node, arch: f.Arch, folder: plan.Folder{Tree: treeName, Digest: f.Digest}, urgency: u}] = true
	}
}

// appliesTo reports whether the demand's folder is for an architecture, which is "" if it is not known.
func (d demand) appliesTo(arch string) bool { return d.arch == "" || d.arch == arch }
