package api

import (
	"context"
	"fmt"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/decide"
	"github.com/selfware/selfware/tree"
)

// This file lets an administrator trust a worker node, and tells an apply what that rule changes for a running tree.

// maxTrustNotes limits the notes of one apply about untrusted nodes.
const maxTrustNotes = 10

func (s *Server) trustNode(ctx context.Context, in *nodeInput) (*answer[apitype.Done], error) {
	cmd := fsm.Command{Type: fsm.TypeTrust, Node: &fsm.NodeRef{ID: s.nodeID(in.Node), On: true}}
	return s.submitCommand(ctx, in.Written, cmd, "worker node "+in.Node+" is trusted, and can get the secrets, volumes and backups of any child")
}

func (s *Server) untrustNode(ctx context.Context, in *nodeInput) (*answer[apitype.Done], error) {
	text := "worker node " + in.Node + " is not trusted; children with secrets leave it unless they ask for it, and `" +
		cmdline.Format("status") + "` lists what stays there"
	s.cluster.Machine().View(func(v fsm.View) {
		if slices.ContainsFunc(v.TreeNames(), func(name string) bool { return !v.Tree(name).Spec().HasLevel9Rules }) {
			text += "; for a tree that was last applied with version 0.9, this begins at its next apply"
		}
	})
	return s.submitCommand(ctx, in.Written, fsm.Command{Type: fsm.TypeTrust, Node: &fsm.NodeRef{ID: s.nodeID(in.Node)}}, text)
}

// untrustedNodeNotes says what changes for a running tree when its private data is first kept off untrusted nodes.
func untrustedNodeNotes(v fsm.View, next *tree.Spec) (notes []string) {
	for _, e := range decide.ListExposures(v, next) {
		if effect := describeEffectOfRule(e); effect != "" {
			notes = append(notes, fmt.Sprintf(effect, e.Name, "the untrusted worker node "+e.Node.Name)+"; to keep using that node, "+decide.AdviseOnTrust(e.Node))
		}
	}
	if more := len(notes) - maxTrustNotes; more > 0 {
		return append(notes[:maxTrustNotes], fmt.Sprintf("untrusted worker nodes have %d more children, volumes or backups of this tree", more))
	}
	if len(notes) > 0 {
		return notes
	}
	for _, n := range v.Roster().All() {
		if path := findChildThatLosesNode(next.Name, next.Children, n); path != "" {
			const format = "%s has secrets or volumes, so it can no longer go to untrusted worker nodes such as %s; to allow that, %s"
			return []string{fmt.Sprintf(format, path, n.Name, decide.AdviseOnTrust(n))}
		}
	}
	return nil
}

// describeEffectOfRule returns a format for the name of the data and its node. It returns "" for a worker that follows its volumes.
func describeEffectOfRule(e decide.Exposure) string {
	switch {
	case e.Kind == decide.ExposedVolume:
		return "the volume %s stays on %s until you move it, and status will list it"
	case e.Kind == decide.ExposedStandby:
		return "the second copy of %s will leave %s as soon as another node can be the standby"
	case e.Kind == decide.ExposedBackup:
		return "the backup %s is on %s, and the next copy will go to another node"
	case e.Worker.PerNode():
		return "%s has secrets or volumes, so it will be removed from %s"
	case len(e.Worker.Spec().Program.Volumes) > 0:
		return ""
	case e.Spec.Stays:
		return "%s has move_after: never, so it stays on %s with its secrets, and status will list it"
	}
	return "%s has secrets or volumes, so it will leave %s as soon as another node fits"
}

// findChildThatLosesNode returns the path of a child that only the rule for untrusted nodes keeps off n, or "".
func findChildThatLosesNode(parent string, children []tree.ChildSpec, n *fsm.Node) string {
	if n.State == fsm.NodeGone || n.Succeeded || !n.IsUntrusted() {
		return ""
	}
	for i := range children {
		c, path := &children[i], parent+"/"+children[i].ID
		if c.Program.HasPrivateData() && !c.IsPinned() && c.Placement.NeedsAreMet(n.Labels) && !n.MayHoldPrivateData(&c.Placement) {
			return path
		}
		if below := findChildThatLosesNode(path, c.Children, n); below != "" {
			return below
		}
	}
	return ""
}
