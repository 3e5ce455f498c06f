package leader

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/plan"
)

const (
	// reportsWait is how long a query waits for the first reports of the stores.
	reportsWait = 5 * time.Second
	// shortageDelay is how long a folder must have lacked a majority before Shortages lists it.
	shortageDelay = time.Minute
)

// awaitReports asks the nodes that have not reported yet, and waits briefly for them.
func (c *Coordinator) awaitReports(ctx context.Context) (*situation, error) {
	t, err := c.leadingTerm()
	if err != nil {
		return nil, err
	}
	t.hurryReports()
	brief, cancel := context.WithTimeout(ctx, reportsWait)
	defer cancel()
	s, err := t.awaitSituation(brief, (*situation).hasAllReports)
	if errors.Is(err, context.DeadlineExceeded) {
		err = ctx.Err()
	}
	return s, err
}

// Architectures returns the architecture of each node by its id, as GOARCH names it. It waits briefly for nodes that have
// not reported to this leader, and leaves out those that do not answer.
func (c *Coordinator) Architectures(ctx context.Context) (map[string]string, error) {
	s, err := c.awaitReports(ctx)
	if err != nil {
		return nil, err
	}
	archs := make(map[string]string)
	for _, n := range s.roster.All() {
		if arch := s.store(n.ID).arch(); arch != "" && n.State != fsm.NodeGone {
			archs[n.ID] = arch
		}
	}
	return archs, nil
}

// Holders returns the reachable nodes that have a folder: this node first, and then by name. It waits briefly for reports
// if it knows no such node.
func (c *Coordinator) Holders(ctx context.Context, f plan.Folder) ([]plan.Peer, error) {
	t, err := c.leadingTerm()
	if err != nil {
		return nil, err
	}
	s := t.refresh().situation
	if len(s.holders(f)) == 0 {
		s, err = c.awaitReports(ctx)
	}
	if err != nil {
		return nil, err
	}
	var peers []plan.Peer
	for _, n := range s.holders(f) {
		if n.ID == s.self {
			peers = slices.Insert(peers, 0, peerOf(n))
		} else {
			peers = append(peers, peerOf(n))
		}
	}
	return peers, nil
}

// Reports returns the latest report of each reachable store, by node id. It is empty on a node that does not lead. It does
// not block, and may be called in a View. The caller must not change the reports.
func (c *Coordinator) Reports() map[string]plan.Report {
	t := c.current.Load()
	if t == nil {
		return nil
	}
	s, reports := t.latest.Load(), make(map[string]plan.Report)
	for id, st := range s.stores {
		if st.report != nil && s.isReachable(id) {
			reports[id] = *st.report
		}
	}
	return reports
}

// StoreFailure returns why the store of a node has not answered for some time, or "" if it answers. It is "" on a node that
// does not lead. It does not block, and may be called in a View.
func (c *Coordinator) StoreFailure(node string) string {
	t := c.current.Load()
	if t == nil || !t.statusOf(node).isUnreachable() {
		return ""
	}
	return t.statusOf(node).failure
}

// Shortage is a folder of a current spec that too few nodes have.
type Shortage struct {
	plan.Folder
	// Holders are the names of the reachable nodes that have the folder. There may be none.
	Holders []string
	// Kept is how many voters have the folder.
	Kept int
	// Damage says which file of a damaged copy was changed, and on which node. It is "" if no node has reported damage.
	Damage string
}

// Shortages returns the folders of current specs that no reachable node has, or that fewer than a majority of the voters
// have had for a minute. It is empty on a node that does not lead. It does not block, and may be called in a View.
func (c *Coordinator) Shortages() (all []Shortage) {
	t := c.current.Load()
	if t == nil {
		return nil
	}
	s := t.latest.Load()
	for _, f := range slices.SortedFunc(maps.Keys(s.shortSince), plan.Folder.Compare) {
		short := Shortage{Folder: f, Kept: s.countKept(f, s.voters), Damage: describeDamage(s.situation, f)}
		for _, n := range s.holders(f) {
			short.Holders = append(short.Holders, n.Name)
		}
		if time.Since(s.shortSince[f]) < shortageDelay && (len(short.Holders) > 0 || !s.hasAllReports()) {
			continue
		}
		all = append(all, short)
	}
	return all
}

// describeDamage returns Shortage.Damage. It names the first damage that it finds, with all nodes that report the same.
func describeDamage(s *situation, f plan.Folder) string {
	var first string
	var nodes []string
	for _, n := range s.roster.All() {
		damage := s.store(n.ID).fetchOf(f).Damage
		first = cmp.Or(first, damage)
		if damage != "" && damage == first && len(nodes) < maxNamedNodes {
			nodes = append(nodes, n.Name)
		}
	}
	if first == "" {
		return ""
	}
	return "on " + textutil.AndList(nodes) + ", " + first
}

// findShortages returns published.shortSince, given its previous value.
func findShortages(s *situation, previous map[plan.Folder]time.Time, now time.Time) map[plan.Folder]time.Time {
	since := make(map[plan.Folder]time.Time)
	for _, t := range s.trees {
		for f := range t.current {
			if s.countKept(f, s.voters) >= majorityOf(s.voters) && len(s.holders(f)) > 0 {
				continue
			}
			since[f] = now
			if earlier, found := previous[f]; found {
				since[f] = earlier
			}
		}
	}
	return since
}
