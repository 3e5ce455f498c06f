package api

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"slices"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/netmap"
)

// This file shows and changes the range from which containers get their addresses, and the setting for their firewalls.

func (s *Server) getNetwork(ctx context.Context, in *Asked) (*answer[apitype.Network], error) {
	return s.answerRead(ctx, *in, func(p *stateReader) (apitype.Network, error) { return describeNetwork(p.v), nil })
}

func describeNetwork(v fsm.View) apitype.Network {
	stored := v.ContainerNetwork()
	out := apitype.Network{Range: stored.Range, MaxNodes: stored.Blocks, Nodes: []apitype.NodeBlock{}, DockerUser: stored.DockerUser}
	whole, _ := netip.ParsePrefix(stored.Range) // without a range there are no owners
	for _, n := range v.Nodes() {
		if n.State == fsm.NodeGone || n.Succeeded {
			continue
		}
		row := apitype.NodeBlock{Node: n.Name}
		if number := slices.Index(stored.Owners, n.ID); number >= 0 {
			row.Block = netmap.BlockAt(whole, number).String()
		}
		out.Nodes = append(out.Nodes, row)
	}
	return out
}

type networkInput struct {
	Written
	Body apitype.NetworkRange
}

func (s *Server) setNetworkRange(ctx context.Context, in *networkInput) (*answer[apitype.Done], error) {
	next, err := netmap.ParseRange(in.Body.Range)
	if err != nil {
		return nil, badRequest("cannot use the range: %v", err)
	}
	s.cluster.Machine().View(func(v fsm.View) { err = checkNewRange(v, next) })
	if err != nil {
		return nil, err
	}
	cmd := fsm.Command{Type: fsm.TypeNetwork, Network: &fsm.NetworkChange{Range: next.String(), Blocks: netmap.CountBlocks(next)}}
	return s.submitCommand(ctx, in.Written, cmd, "new containers get their addresses from "+next.String())
}

// checkNewRange refuses a range that is too small for the nodes, or in which a node could get the addresses that running
// containers of another node have.
func checkNewRange(v fsm.View, next netip.Prefix) error {
	stored, blocks := v.ContainerNetwork(), netmap.CountBlocks(next)
	current, _ := netip.ParsePrefix(stored.Range)
	keepsBlocks := next.Addr() == current.Addr() && len(stored.Owners) <= blocks
	var reason string
	switch nodes := len(describeNetwork(v).Nodes); {
	case next == current:
		return nil
	case nodes > blocks:
		reason = fmt.Sprintf("it has room for %d nodes, and the cluster has %d; choose a larger range", blocks, nodes)
	case len(stored.Owners) > 0 && next.Overlaps(current) && !keepsBlocks:
		reason = fmt.Sprintf("it overlaps the current range, so two containers could get the same address; choose a range outside %s, or a larger range that also begins at %s",
			current, current.Addr())
	default:
		return nil
	}
	return newProblem(http.StatusConflict, apitype.CodeRefused, fmt.Sprintf("cannot use the range %s: %s", next, reason))
}

type networkFirewallInput struct {
	Written
	Body apitype.NetworkFirewall
}

func (s *Server) setNetworkFirewall(ctx context.Context, in *networkFirewallInput) (*answer[apitype.Done], error) {
	cmd := fsm.Command{Type: fsm.TypeNetwork, Network: &fsm.NetworkChange{DockerUser: &in.Body.DockerUser}}
	return s.submitCommand(ctx, in.Written, cmd, fmt.Sprintf("the rules in DOCKER-USER are turned %s for containers", netmap.DockerUserOf(in.Body.DockerUser)))
}
