package decide

import (
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/supervisor/core"
	"github.com/selfware/selfware/tree"
)

// Package placement keeps secrets, volumes and backups off untrusted worker nodes (tree.Member.MayHoldPrivateData). This file
// finds what is there already, and refuses the requests that would get around placement.

// ExposureKind says what an untrusted node has.
type ExposureKind int

const (
	ExposedWorker  ExposureKind = iota // a worker with secrets or volumes
	ExposedVolume                      // the home of a volume
	ExposedStandby                     // the second copy of a mirror
	ExposedBackup                      // the copy of a backup
)

// Exposure is private data on an untrusted node for which no child asks.
type Exposure struct {
	Kind ExposureKind
	Node *fsm.Node
	// Name is the path of the worker, or the name of the volume or of the copy.
	Name string
	// Worker and Spec are set for ExposedWorker. Spec is the child in the spec that was given to ListExposures.
	Worker core.Inspected
	Spec   *tree.ChildSpec
}

// ListExposures returns what untrusted nodes have of a tree, although the children in spec do not ask for these nodes.
func ListExposures(v fsm.View, spec *tree.Spec) (all []Exposure) {
	if !spec.HasLevel9Rules || !HasUntrustedNode(v) {
		return nil
	}
	add := func(kind ExposureKind, name, volume, nodeID string) {
		if n := findUntrustedMember(v, nodeID); n != nil && tree.TreeName(volume) == spec.Name && !isAskedForVolume(spec, volume, n) {
			all = append(all, Exposure{Kind: kind, Node: n, Name: name})
		}
	}
	for _, volume := range v.Volumes() {
		add(ExposedVolume, volume.Name, volume.Name, volume.Home)
		if volume.Mirror.HasImage() {
			add(ExposedStandby, volume.Name, volume.Name, volume.Mirror.Standby)
		}
	}
	for _, c := range v.BackupCopies() {
		add(ExposedBackup, c.Name(), c.Volume, c.Node)
	}
	return append(all, listExposedWorkers(v, spec)...)
}

// HasUntrustedNode reports whether the cluster has a worker node that is not trusted.
func HasUntrustedNode(v fsm.View) bool {
	return slices.ContainsFunc(v.Roster().All(), func(n *fsm.Node) bool { return findUntrustedMember(v, n.ID) != nil })
}

// findUntrustedMember returns the node with this id if it is untrusted and still in the cluster, and otherwise nil.
func findUntrustedMember(v fsm.View, id string) *fsm.Node {
	if n := v.Roster().Node(id); n != nil && n.State != fsm.NodeGone && !n.Succeeded && n.IsUntrusted() {
		return n
	}
	return nil
}

// listExposedWorkers returns the workers that run on a node that their child in spec rules out, or that would return to it.
func listExposedWorkers(v fsm.View, spec *tree.Spec) (all []Exposure) {
	t := v.Tree(spec.Name)
	if t == nil {
		return nil
	}
	visitWorkers(spec.Name, spec.Children, func(path string, c *tree.ChildSpec) {
		child, found := t.Find(path)
		if !found || !c.Program.HasPrivateData() {
			return
		}
		for worker := range child.All() {
			if !worker.Worker() || v.Where()[worker.Path()] == "" && !returnsToLastNode(c) {
				continue
			}
			if n := findUntrustedMember(v, worker.Node()); n != nil && !n.MayHoldPrivateData(&c.Placement) {
				all = append(all, Exposure{Kind: ExposedWorker, Node: n, Name: worker.Path(), Worker: worker, Spec: c})
			}
		}
	})
	return all
}

// returnsToLastNode reports whether a worker without a process will start on the node that it had. A pinned job follows its pin.
func returnsToLastNode(c *tree.ChildSpec) bool {
	return c.EachNode || c.Stays && (c.Job == nil || !c.IsPinned())
}

// nameInFile returns the name that a volume such as shop/cache/2 has in its tree file.
func nameInFile(volume string) string {
	_, rest, _ := strings.Cut(volume, "/")
	name, _, _ := strings.Cut(rest, "/")
	return name
}

// listChildrenWithVolume returns the children of spec that list a volume.
func listChildrenWithVolume(spec *tree.Spec, volume string) (children []*tree.ChildSpec) {
	visitWorkers(spec.Name, spec.Children, func(_ string, c *tree.ChildSpec) {
		if c.Program.HasVolume(nameInFile(volume)) {
			children = append(children, c)
		}
	})
	return children
}

// isAskedForVolume reports whether a child of spec has a volume, and asks for the untrusted node n.
func isAskedForVolume(spec *tree.Spec, volume string, n *fsm.Node) bool {
	return slices.ContainsFunc(listChildrenWithVolume(spec, volume), func(c *tree.ChildSpec) bool { return n.MayHoldPrivateData(&c.Placement) })
}

// mayHoldVolume reports whether the node with this id may have a volume, its standby or its backup.
func mayHoldVolume(v fsm.View, volume, nodeID string) bool {
	n, t := findUntrustedMember(v, nodeID), v.Tree(tree.TreeName(volume))
	return n == nil || t != nil && (!t.Spec().HasLevel9Rules || isAskedForVolume(new(t.Spec()), volume, n))
}

// AdviseOnTrust says how a child can be allowed to use an untrusted node.
func AdviseOnTrust(n *fsm.Node) string {
	return fmt.Sprintf("ask for %s with needs or nodes, or run `%s`", n.Name, cmdline.Format("trust", n.Name))
}

// CheckNewHome refuses to import or restore a volume on an untrusted node for which its children do not ask. It accepts the
// present home, and a volume that no child lists. An unknown node is left to the request itself.
func CheckNewHome(v fsm.View, volume, node string) error {
	n, err := v.Node(node)
	t := v.Tree(tree.TreeName(volume))
	if err != nil || t == nil || mayHoldVolume(v, volume, n.ID) || isVolumeOn(v, volume, n.ID) {
		return nil
	}
	if len(listChildrenWithVolume(new(t.Spec()), volume)) == 0 {
		return nil
	}
	const format = "%w: %s cannot get the volume %s, because it is an untrusted worker node; use another node, or %s"
	return fmt.Errorf(format, tree.ErrRefused, n.Name, volume, AdviseOnTrust(n))
}

// checkMoveToUntrustedNode refuses to move the workers at and below path to a node that may not get their secrets or volumes.
func checkMoveToUntrustedNode(v fsm.View, path, to string) error {
	target, err := v.Node(to)
	t := v.Tree(tree.TreeName(path))
	if err != nil || t == nil || !target.IsUntrusted() {
		return nil
	}
	top, found := t.Find(path)
	if !found {
		return nil
	}
	for c := range top.All() {
		r, isWorker := t.Asks(c.Path())
		if !isWorker || !r.Private || c.PerNode() || target.MayHoldPrivateData(&r.Placement) {
			continue
		}
		if findHomeOfWorker(v, c.Path()) != target.ID { // a move to the home of its volumes cancels an earlier move
			const format = "%w: %s has secrets or volumes, and %s is an untrusted worker node; %s"
			return fmt.Errorf(format, tree.ErrRefused, c.Path(), target.Name, AdviseOnTrust(target))
		}
	}
	return nil
}

// checkTiesToUntrustedNodes refuses a tree file that would bring the first secrets of a child to an untrusted node, because a
// volume or move_after: never keeps the child there. Placement accepts such a node, so that existing data stays in use.
func checkTiesToUntrustedNodes(v fsm.View, next *tree.Spec) (err error) {
	if !next.HasLevel9Rules || !HasUntrustedNode(v) {
		return nil
	}
	refuse := func(path, tie string, n *fsm.Node) error {
		const format = "%w: %s would bring secrets or a volume to the untrusted worker node %s, because %s; move it first, or %s"
		return fmt.Errorf(format, tree.ErrRefused, path, n.Name, tie, AdviseOnTrust(n))
	}
	for _, e := range listExposedWorkers(v, next) {
		now := e.Worker.Spec()
		isTiedWithData := len(now.Program.Volumes) > 0 || now.Stays && now.Program.HasSecrets()
		if returnsToLastNode(e.Spec) && !e.Spec.EachNode && !isTiedWithData {
			return refuse(e.Name, "it has move_after: never", e.Node)
		}
	}
	tiedBefore := make(map[string]map[string]bool) // the volumes that already bring the secrets of a child along, by its path
	if t := v.Tree(next.Name); t != nil {
		running := t.Spec()
		visitWorkers(next.Name, running.Children, func(path string, c *tree.ChildSpec) {
			if c.Program.HasSecrets() {
				tiedBefore[path] = findLinkedVolumes(&running, c)
			}
		})
	}
	visitWorkers(next.Name, next.Children, func(path string, c *tree.ChildSpec) {
		if err != nil || !c.Program.HasSecrets() || len(c.Program.Volumes) == 0 || c.EachNode {
			return
		}
		linked := findLinkedVolumes(next, c)
		for _, volume := range v.Volumes() {
			name := nameInFile(volume.Name)
			isNewTie := tree.TreeName(volume.Name) == next.Name && linked[name] && !tiedBefore[path][name]
			if n := findUntrustedMember(v, volume.Home); n != nil && isNewTie && !n.MayHoldPrivateData(&c.Placement) {
				err = refuse(path, "the volume "+volume.Name+" is there", n)
				return
			}
		}
	})
	return err
}

// findLinkedVolumes returns the names of the volumes that must be on the node of a child: its own, and those of the children
// with which it shares volumes, directly or through others.
func findLinkedVolumes(spec *tree.Spec, child *tree.ChildSpec) map[string]bool {
	linked := make(map[string]bool)
	for queue := slices.Clone(child.Program.Volumes); len(queue) > 0; queue = queue[1:] {
		if name := queue[0].Name; !linked[name] {
			linked[name] = true
			for _, other := range listChildrenWithVolume(spec, spec.Name+"/"+name) {
				queue = append(queue, other.Program.Volumes...)
			}
		}
	}
	return linked
}

// findChildrenLeavingUntrustedNodes returns the paths of the children in next whose update begins with a new placement, because
// it adds secrets or volumes that their node may not get.
func findChildrenLeavingUntrustedNodes(v fsm.View, next *tree.Spec) map[string]bool {
	leaving := make(map[string]bool)
	for _, e := range ListExposures(v, next) {
		if e.Kind == ExposedWorker && e.Spec.Program.AddsPrivateData(e.Worker.Spec().Program) {
			leaving[e.Worker.Pool()] = true
		}
	}
	return leaving
}

// keepAllowedNodes returns those of some node names that may get the private data of a request.
func keepAllowedNodes(v fsm.View, r *tree.Request, names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		n, err := v.Node(name)
		return r.Private && err == nil && !n.MayHoldPrivateData(&r.Placement)
	})
}
