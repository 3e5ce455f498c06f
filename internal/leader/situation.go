package leader

import (
	"maps"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/plan"
)

// situation is everything that plans and checks depend on, at one moment. It is immutable, and its methods are pure.
type situation struct {
	self       string // the leader's id
	generation uint64
	roster     *fsm.Roster
	// voters is sorted. keepers has the nodes that keep every folder: raft's servers, and nodes that recently were about to
	// become voters.
	voters  []string
	keepers map[string]bool
	trees   map[string]*treeFiles
	staged  map[*stagedSpec]demandSet
	volumes *volumeState
	stores  map[string]*status
}

var unknownStatus = new(status)

func (s *situation) store(id string) *status {
	if st := s.stores[id]; st != nil {
		return st
	}
	return unknownStatus
}

func (s *situation) nodeName(id string) string {
	if n := s.roster.Node(id); n != nil {
		return n.Name
	}
	return id
}

// isUsed reports whether the cluster uses files or volumes.
func (s *situation) isUsed() bool { return len(s.trees)+len(s.staged) > 0 || s.volumes.isUsed() }

// hasImages reports whether a current or a staged spec has an image.
func (s *situation) hasImages() bool {
	for _, t := range s.trees {
		if t.hasImages {
			return true
		}
	}
	for spec := range s.staged {
		if slices.ContainsFunc(spec.programs, program.hasImage) {
			return true
		}
	}
	return false
}

// isReachable reports whether a node is alive, and its store is not known to be unreachable.
func (s *situation) isReachable(id string) bool {
	n := s.roster.Node(id)
	return n != nil && n.State == fsm.NodeAlive && !s.store(id).isUnreachable()
}

// awaitsReport reports whether the first report of a node is still expected.
func (s *situation) awaitsReport(id string) bool {
	return s.isReachable(id) && s.store(id).report == nil
}

// hasAllReports reports whether no first report is expected any more.
func (s *situation) hasAllReports() bool {
	return !slices.ContainsFunc(s.roster.All(), func(n *fsm.Node) bool { return s.awaitsReport(n.ID) })
}

// holders returns the reachable nodes that have a folder, sorted by name.
func (s *situation) holders(f plan.Folder) (nodes []*fsm.Node) {
	for _, n := range s.roster.All() {
		if s.store(n.ID).have[f] && s.isReachable(n.ID) {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// countKept returns how many of the nodes are known to keep a folder. A node that has become unreachable still counts,
// as its copy of the log does.
func (s *situation) countKept(f plan.Folder, nodes []string) (count int) {
	for _, id := range nodes {
		if s.store(id).kept[f] {
			count++
		}
	}
	return count
}

func majorityOf(voters []string) int { return len(voters)/2 + 1 }

// retainedFolders returns the folders that the trees refer to.
func (s *situation) retainedFolders() folderSet {
	all := make(folderSet)
	for _, t := range s.trees {
		maps.Copy(all, t.retained)
	}
	return all
}

// isCurrent reports whether the current spec of its tree has a folder.
func (s *situation) isCurrent(f plan.Folder) bool {
	t := s.trees[f.Tree]
	return t != nil && t.current[f]
}

// givesSameFolderPlans reports whether two situations agree in all that Plan.Folders depends on.
func (s *situation) givesSameFolderPlans(other *situation) bool {
	sameNodes := s.roster == other.roster && slices.Equal(s.voters, other.voters)
	return sameNodes && maps.Equal(s.keepers, other.keepers) &&
		maps.Equal(s.trees, other.trees) && maps.EqualFunc(s.staged, other.staged, maps.Equal) &&
		maps.EqualFunc(s.stores, other.stores, (*status).givesSamePlans)
}
