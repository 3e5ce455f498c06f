package api

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/tree"
	"github.com/selfware/selfware/tree/netreach"
)

// maxNetworkNotes limits the notes about networks, and the workers that one note names.
const maxNetworkNotes = 10

// networkNotes says what the containers of a running tree will no longer reach. The diff does not show that, and nothing restarts.
func networkNotes(v fsm.View, next *tree.Spec) []string {
	t := v.Tree(next.Name)
	if t == nil || t.IsDeleted() || !netreach.SeparatesContainers(next) {
		return nil
	}
	return describeLostReach(new(t.Spec()), next)
}

func describeLostReach(running, next *tree.Spec) (notes []string) {
	before, after := netreach.MembershipsOf(running), netreach.MembershipsOf(next)
	if before.Equal(after) {
		return nil
	}
	paths := slices.Sorted(maps.Keys(after))
	next.EachProgram(func(client string, p *tree.Program) {
		was, existed := before[client]
		if !existed || !p.HasOwnNetwork() || len(notes) > maxNetworkNotes {
			return
		}
		var lost, lostNames []string
		for _, server := range paths {
			short, sharesNetwork := strings.TrimPrefix(server, next.Name+"/"), after[client].SharesNetworkWith(after[server])
			switch {
			case server != client && was.SharesNetworkWith(before[server]) && !sharesNetwork:
				lost = append(lost, short)
			case sharesNetwork && was.ConnectsAllWith(before[server]) && !after[client].ConnectsAllWith(after[server]):
				lostNames = append(lostNames, short)
			}
		}
		if len(lostNames) > 0 {
			notes = append(notes, "an instance of "+client+" will no longer reach the instances with other names in "+textutil.AndList(lostNames)+
				"; if it must, give their network `across_names: true`")
		}
		if len(lost) > maxNetworkNotes {
			lost = append(lost[:maxNetworkNotes], fmt.Sprintf("%d more", len(lost)-maxNetworkNotes))
		}
		if after[client].IsInternal && !was.IsInternal {
			lost = append(lost, "anything outside the tree")
		}
		if len(lost) > 0 {
			notes = append(notes, "because of its networks, "+client+" will no longer reach "+textutil.AndList(lost))
		}
	})
	if len(notes) > maxNetworkNotes {
		notes = append(notes[:maxNetworkNotes], "because of their networks, further containers will reach less too")
	}
	return notes
}
