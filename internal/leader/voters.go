package leader

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/internal/wire/plan"
)

// This file keeps the retained folders on a majority of the voters while the voters change (P21).

// WhyNotVoter returns what a server must fetch before it may vote, or "" if nothing. failed is set if it is not making
// progress, so that another node should be tried.
func (c *Coordinator) WhyNotVoter(id string) (why string, failed bool) {
	t := c.current.Load()
	if t == nil {
		return "", false
	}
	return whyNotVoter(t.refresh().situation, id)
}

// ChangeServers calls change, which changes raft's configuration so that the given nodes vote. If that would put a
// folder at risk, it returns the reason instead. It does not wait for a fetch.
func (c *Coordinator) ChangeServers(ctx context.Context, voters []string, change func() error) (waitsFor string, err error) {
	t := c.current.Load()
	if t == nil {
		return "", cluster.ErrNotLeader
	}
	if err := t.lockVoters(ctx); err != nil {
		return "", err
	}
	defer t.unlockVoters()
	if why := whyVotersStay(t.refresh().situation, voters); why != "" {
		return why, nil
	}
	return "", change()
}

// protectedFolders returns the folders that a change of voters must keep on a majority. A folder that no reachable node
// has is left out, unless a voter that may have it has not reported yet.
func protectedFolders(s *situation) []plan.Folder {
	folders := s.retainedFolders()
	for staged := range s.staged {
		if staged.submitted.Load() {
			maps.Copy(folders, staged.folders)
		}
	}
	if len(folders) == 0 || slices.ContainsFunc(s.voters, s.awaitsReport) {
		return folders.sorted()
	}
	return slices.DeleteFunc(folders.sorted(), func(f plan.Folder) bool { return len(s.holders(f)) == 0 })
}

// whyNotVoter is Coordinator.WhyNotVoter.
func whyNotVoter(s *situation, id string) (why string, failed bool) {
	lacking := slices.DeleteFunc(protectedFolders(s), func(f plan.Folder) bool { return s.store(id).kept[f] })
	if len(lacking) == 0 {
		return "", false
	}
	n := nodeProgress(s, id, lacking)
	return fmt.Sprintf("a new voter must first fetch the files of the tree %s (%s)", lacking[0].Tree, n.describe()), n.Failed != ""
}

// whyVotersStay returns why the voters must not become next now, or "" if they may.
func whyVotersStay(s *situation, next []string) string {
	for _, id := range next {
		if slices.Contains(s.voters, id) {
			continue
		}
		if why, _ := whyNotVoter(s, id); why != "" {
			return why
		}
	}
	if !slices.ContainsFunc(s.voters, func(id string) bool { return !slices.Contains(next, id) }) {
		return ""
	}
	for _, f := range protectedFolders(s) {
		if s.countKept(f, next) >= majorityOf(next) {
			continue
		}
		var lacking []string
		for _, id := range next {
			if s.isReachable(id) && !s.store(id).kept[f] {
				lacking = append(lacking, nodeProgress(s, id, []plan.Folder{f}).describe())
			}
		}
		if len(lacking) > 0 {
			return fmt.Sprintf("the remaining voters must first fetch the files of the tree %s (%s)", f.Tree, joinNodes(lacking))
		}
		if s.countKept(f, next) == 0 {
			return fmt.Sprintf("none of the remaining voters has the files of the tree %s, and their stores do not answer", f.Tree)
		}
	}
	return ""
}
