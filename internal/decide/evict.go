package decide

import (
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/placement"
	"github.com/selfware/selfware/tree"
)

// Unfit is a child whose node no longer has all the labels that the child needs, or may not have its secrets.
type Unfit struct {
	tree.Ref
	Node string // id
	Why  string // which label, or that the node is untrusted
	// Stays is the reason why the child cannot move. It is empty if the child can move now.
	Stays string
}

// ListUnfit returns all unfit children. Each is moved if another node fits, and otherwise keeps running
// where it is.
func ListUnfit(v fsm.View) []Unfit { return findUnfitInTrees(v, v.TreeNames()) }

func findUnfitInTrees(v fsm.View, trees []string) []Unfit {
	if len(trees) == 0 {
		return nil
	}
	nodes := v.Roster().All()
	members := make(map[string]tree.Member, len(nodes))
	for _, n := range nodes {
		members[n.ID] = n.Member()
	}
	var all []Unfit
	var reqs []tree.Request
	for _, name := range trees {
		for _, u := range v.Tree(name).Unfit(members) {
			one := Unfit{Ref: u.Ref, Node: u.Node}
			if u.Paused != nil {
				one.Stays = u.Paused.String()
			}
			all, reqs = append(all, one), append(reqs, u.Request)
		}
	}
	if len(all) == 0 {
		return nil
	}
	in := withoutSuspects(placementInput(v, v.Clock()))
	for i, r := range placement.PlaceAll(reqs, in) {
		node, _ := v.Node(all[i].Node)
		at := slices.IndexFunc(r.Refusals, func(r placement.Refusal) bool { return r.Node == node.Name })
		if at >= 0 {
			all[i].Why = r.Refusals[at].Reason
		}
		if all[i].Stays == "" && r.Node == "" {
			all[i].Stays = r.Why
		}
	}
	return all
}

// unfitSearch finds unfit children incrementally. It searches only the trees that have changed, unless
// the nodes have changed or the last search found something.
type unfitSearch struct {
	roster *fsm.Roster // at the last search; nil if that found some
	index  uint64
}

func (s *unfitSearch) findUnfit(v fsm.View) []Unfit {
	if s.roster != v.Roster() {
		s.index = 0
	}
	all := findUnfitInTrees(v, v.ChangedSince(s.index))
	s.roster, s.index = v.Roster(), v.Index()
	if len(all) > 0 {
		s.roster = nil
	}
	return all
}

// evictCommands returns the commands that move the unfit children that can move.
func evictCommands(unfit []Unfit) (cmds []fsm.Command) {
	for _, u := range unfit {
		if u.Stays != "" {
			continue
		}
		same := func(c fsm.Command) bool { return c.Evict.Node == u.Node && c.Evict.Why == u.Why }
		at := slices.IndexFunc(cmds, same)
		if at < 0 {
			at = len(cmds)
			cmds = append(cmds, fsm.Command{Type: fsm.TypeEvict, Evict: &fsm.Evict{Node: u.Node, Why: u.Why}})
		}
		if lives := &cmds[at].Evict.Lives; len(*lives) < maxAssigns {
			*lives = append(*lives, u.Ref)
		}
	}
	return cmds
}
