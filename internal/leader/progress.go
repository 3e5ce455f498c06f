package leader

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/plan"
)

// maxNamedNodes limits how many nodes an error describes.
const maxNamedNodes = 8

// Progress says how far the folders of staged specs have come.
type Progress struct {
	// Ready is set if the specs may be applied: a majority of the voters has each folder, and every reachable node that
	// should have a new folder has it or has failed to fetch it.
	Ready bool
	// Err says why not. It is ErrPending while nodes are fetching. It is tree.ErrRefused if no node has a folder, if no
	// majority can get it, or if it does not fit on the node that has its worker's volumes.
	Err error
	// Nodes lists the nodes that should have folders, sorted by name.
	Nodes []NodeProgress
}

// NodeProgress is the progress of one node.
type NodeProgress struct {
	Name string
	// Missing is the number of folders that the node should have, but lacks.
	Missing int
	// Done and Total are the bytes of the missing folders, as far as they are known.
	Done, Total int64
	// Failed says why the node cannot be reached, or why a fetch has failed. NoSpace is set if it lacks space.
	Failed  string
	NoSpace bool
}

// progressOf returns the progress of staged specs.
func progressOf(s *situation, staged []*stagedSpec) Progress {
	var p Progress
	var awaited []string
	wanted := wantedForStaged(s, staged)
	for _, id := range slices.Sorted(maps.Keys(wanted)) {
		node := nodeProgress(s, id, wanted[id].sorted())
		p.Nodes = append(p.Nodes, node)
		// A folder that the current spec has already must wait only for the majority.
		changed := slices.DeleteFunc(wanted[id].sorted(), s.isCurrent)
		if n := nodeProgress(s, id, changed); n.Missing > 0 && n.Failed == "" {
			awaited = append(awaited, n.describe())
		}
	}
	slices.SortStableFunc(p.Nodes, func(a, b NodeProgress) int { return cmp.Compare(a.Name, b.Name) })
	for _, spec := range staged {
		for _, f := range spec.folders.sorted() {
			lacking, err := checkMajority(s, spec, f)
			if err := cmp.Or(err, checkRoomBesideVolumes(s, spec, f)); err != nil {
				p.Err = err
				return p
			}
			awaited = append(awaited, lacking...)
		}
	}
	if len(awaited) > 0 {
		slices.Sort(awaited)
		p.Err = fmt.Errorf("%w: %s", ErrPending, joinNodes(slices.Compact(awaited)))
	}
	p.Ready = p.Err == nil
	return p
}

// wantedForStaged returns the folders of staged specs that each node should have. A node whose architecture is not known
// yet may need the folder for any architecture.
func wantedForStaged(s *situation, staged []*stagedSpec) map[string]folderSet {
	wanted := make(map[string]folderSet)
	add := func(id string, f plan.Folder) {
		if wanted[id] == nil {
			wanted[id] = make(folderSet)
		}
		wanted[id][f] = true
	}
	for _, spec := range staged {
		for f := range spec.folders {
			for _, id := range s.voters {
				add(id, f)
			}
		}
		for d := range s.staged[spec] {
			if st := s.store(d.node); s.roster.Node(d.node) != nil && (st.report == nil || d.appliesTo(st.arch())) {
				add(d.node, d.folder)
			}
		}
	}
	return wanted
}

// nodeProgress returns how far a node has come with some folders.
func nodeProgress(s *situation, id string, folders []plan.Folder) NodeProgress {
	st := s.store(id)
	n := NodeProgress{Name: s.nodeName(id)}
	for _, f := range folders {
		if st.have[f] {
			continue
		}
		fetch := st.fetchOf(f)
		n.Missing, n.Done, n.Total = n.Missing+1, n.Done+fetch.Done, n.Total+fetch.Total
		switch {
		case fetch.NoSpace && fetch.Needed > 0:
			n.NoSpace, n.Failed = true, fmt.Sprintf("no space: it needs %s, and may use %s", textutil.Bytes(fetch.Needed), textutil.Bytes(fetch.Free))
		case fetch.NoSpace:
			n.NoSpace, n.Failed = true, fetch.Failed
		case n.Failed == "" && st.hasSourceFor(f):
			n.Failed = fetch.Failed
		}
	}
	switch {
	case n.Missing == 0:
	case s.isReachable(id):
		if st.stalled && n.Failed == "" {
			n.Failed = "it has made no progress for " + textutil.Duration(stalledAfter)
		}
	case st.isUnreachable():
		n.NoSpace, n.Failed = false, "its store does not answer: "+st.failure
	default:
		n.NoSpace, n.Failed = false, "it is not running"
	}
	return n
}

// describe says what a node is doing.
func (n NodeProgress) describe() string {
	switch {
	case n.Failed != "":
		return n.Name + ": " + n.Failed
	case n.Total > 0:
		return fmt.Sprintf("%s has %s of %s", n.Name, textutil.Bytes(n.Done), textutil.Bytes(n.Total))
	case n.Missing == 0:
		return n.Name + " has not confirmed them yet"
	}
	return n.Name + " has not begun to fetch them"
}

// checkMajority returns nothing if a majority of the voters keeps a folder. Otherwise it describes the voters to wait for,
// or returns an error if waiting will not help.
func checkMajority(s *situation, spec *stagedSpec, f plan.Folder) (awaited []string, err error) {
	kept, needed := s.countKept(f, s.voters), majorityOf(s.voters)
	if kept >= needed {
		return nil, nil
	}
	leaderWasAsked := slices.ContainsFunc(s.store(s.self).accepted.Folders, func(w plan.Wanted) bool { return w.Folder == f })
	if len(s.holders(f)) == 0 && s.hasAllReports() && (leaderWasAsked || !s.isReachable(s.self)) {
		return nil, refusalf("no reachable node has the files of %s (%s); apply the tree file with their source, so that they are uploaded",
			spec.userOf(f), f.Digest)
	}
	var failed []string
	for _, id := range s.voters {
		switch n := nodeProgress(s, id, []plan.Folder{f}); {
		case s.store(id).kept[f]:
		case !s.isReachable(id):
			failed = append(failed, n.Name+": "+cmp.Or(n.Failed, "it cannot be reached"))
		case n.Failed != "":
			failed = append(failed, n.describe())
		default:
			awaited = append(awaited, n.describe())
		}
	}
	if kept+len(awaited) < needed {
		return nil, refusalf("the files of %s must be on %d of %s, but are on %d (%s); free disk space or start the nodes, then apply again",
			spec.userOf(f), needed, textutil.Count(len(s.voters), "voter", "voters"), kept, joinNodes(failed))
	}
	return awaited, nil
}

// checkRoomBesideVolumes returns an error if a new folder does not fit on a node that has the volumes of its worker. The
// update would stop the worker, which can start on no other node.
func checkRoomBesideVolumes(s *situation, spec *stagedSpec, f plan.Folder) error {
	if s.isCurrent(f) {
		return nil
	}
	for _, p := range spec.programs {
		for _, v := range s.volumes.usedBy(p) {
			needed, _ := foldersFor(spec.tree, p.files(), s.store(v.Home).arch())
			n := nodeProgress(s, v.Home, []plan.Folder{f})
			if slices.Contains(needed, f) && n.NoSpace {
				return refusalf("the files of %s do not fit on the node of its volume %s (%s); free disk space there or move the child, then apply again",
					p.path, v.Name, n.describe())
			}
		}
	}
	return nil
}

// userOf returns the path of the first worker that has a folder.
func (s *stagedSpec) userOf(f plan.Folder) string {
	return s.programs[slices.IndexFunc(s.programs, func(p program) bool { return foldersOf([]program{p})[f] })].path
}

// joinNodes joins descriptions of nodes.
func joinNodes(nodes []string) string {
	if len(nodes) <= maxNamedNodes {
		return strings.Join(nodes, "; ")
	}
	return fmt.Sprintf("%s; and %d more", strings.Join(nodes[:maxNamedNodes], "; "), len(nodes)-maxNamedNodes)
}
