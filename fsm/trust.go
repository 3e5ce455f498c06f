package fsm

import (
	"github.com/selfware/selfware/tree"
)

// This file stores which worker nodes are trusted with secrets, volumes and backups. The rule is tree.Member.MayHoldPrivateData.

// Trust is what an administrator has declared about a worker node. It is empty if the node joined before that was stored.
type Trust string

const (
	Trusted   Trust = "trusted"
	Untrusted Trust = "untrusted"
)

func trustOf(isTrusted bool) Trust {
	if isTrusted {
		return Trusted
	}
	return Untrusted
}

// IsUntrusted reports whether n is a worker node that is not trusted. Without a declaration, that is one with labels.
func (n *Node) IsUntrusted() bool {
	if n.Worker && n.Trust == "" {
		return tree.WithoutPortLabels(n.Labels) != nil
	}
	return n.Trust == Untrusted
}

// MayHoldPrivateData reports whether n may get the secrets, volumes and backups of a child with the placement p.
func (n *Node) MayHoldPrivateData(p *tree.Placement) bool {
	return new(n.Member()).MayHoldPrivateData(p)
}

// mayHoldPrivateData is the callback for core.Tree.SetTrustCheck.
func (s *state) mayHoldPrivateData(nodeID string, p *tree.Placement) bool {
	n := s.nodes[nodeID]
	return n == nil || n.MayHoldPrivateData(p)
}

// setTrust declares a worker node trusted or untrusted.
func (s *state) setTrust(in *NodeRef, by string) Result {
	n, err := s.findNode(in.ID)
	switch {
	case err != nil:
		return Result{Err: err}
	case n.State == NodeGone:
		return Result{Err: refusalError("trust.left", plainText(n.Name))}
	case !n.Worker:
		return Result{Err: refusalError("trust.full", plainText(n.Name))}
	case n.Trust == trustOf(in.On):
		return Result{}
	}
	next := *n
	next.Trust = trustOf(in.On)
	s.putNode(&next)
	s.nodesChanged = true
	if in.On {
		s.appendNodeRecord(&next, "worker.trusted", plainText(by))
	} else {
		s.appendNodeRecord(&next, "worker.untrusted", plainText(by))
	}
	return Result{Decisions: s.sendMembersToTrees()}
}
