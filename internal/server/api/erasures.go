package api

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/decide/volumestatus"
	"github.com/selfware/selfware/internal/risk"
	"github.com/selfware/selfware/tree"
)

// This file lists the unfinished erasures, and says what the purge of named instances deletes and leaves.

func (s *Server) getErasures(ctx context.Context, in *Asked) (*answer[[]apitype.Erasure], error) {
	progress := s.shipping.ErasureProgress()
	return s.answerRead(ctx, *in, func(p *stateReader) ([]apitype.Erasure, error) {
		all := []apitype.Erasure{}
		for _, e := range p.v.Erasures() {
			if !in.mayShow(e.Tree()) {
				continue
			}
			out := apitype.Erasure{ID: e.Number, Paths: e.Paths(), Volumes: e.Volumes, Snapshot: e.Snapshot.Name, Since: p.wallTime(e.Since)}
			for _, w := range volumestatus.ListErasureWaits(p.v, e, progress) {
				out.Places = append(out.Places, apitype.PendingPlace{What: w.Describe(), Why: w.Why, Unreachable: w.IsUnreachable})
			}
			all = append(all, out)
		}
		return all, nil
	})
}

// listRisksOfPurge returns what the purge of some names deletes. Its confirmation does not hold for a later instance with one of
// the names and a volume, because it has the IDs of the volumes.
func listRisksOfPurge(v fsm.View, pool string, names []string) risk.List {
	data, isNamedPool := v.FindInstanceData(pool)
	if !isNamedPool || len(names) == 0 {
		return nil
	}
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	identities := slices.Clone(names)
	var volumes []string
	for _, volume := range v.ExistingVolumes(data.VolumesOf(pool, names)) {
		volumes, identities = append(volumes, volume.Name), append(identities, fmt.Sprint(volume.ID))
	}
	losses := []string{"the logs"}
	if len(volumes) > 0 {
		losses = append(losses, nameVolumes(volumes))
	}
	if len(data.Repositories) > 0 {
		losses = append(losses, "all backups, also in the repository")
	} else if len(data.Own) > 0 {
		losses = append(losses, "all backups")
	}
	return risk.ListErasedData(pool, names, listSameNames(v, pool, names), textutil.AndList(losses), strings.Join(identities, " "))
}

// listSameNames returns the sorted paths of the instances that have one of the names in the other named pools of a pool's tree.
// A removed instance counts while it has a volume. A new customer with the name would reach its data.
func listSameNames(v fsm.View, pool string, names []string) (paths []string) {
	t := v.Tree(tree.TreeName(pool))
	if t == nil {
		return nil
	}
	new(t.Spec()).EachProgram(func(other string, _ *tree.Program) {
		data, isNamedPool := v.FindInstanceData(other)
		if !isNamedPool || other == pool {
			return
		}
		for _, name := range names {
			instance, found := t.Find(other + "/" + name)
			if found && instance.Named() || len(v.ExistingVolumes(data.VolumesOf(other, []string{name}))) > 0 {
				paths = append(paths, other+"/"+name)
			}
		}
	})
	slices.Sort(paths)
	return slices.Compact(paths)
}

// describePurge says that an erasure has begun, and what it leaves.
func (s *Server) describePurge(pool string, names []string) string {
	return s.volumeNote(func(v fsm.View) string {
		data, _ := v.FindInstanceData(pool)
		clauses := []string{"the data of " + nameWithNoun("name", slices.Compact(slices.Sorted(slices.Values(names)))) + " is being erased"}
		if len(data.Shared) > 0 {
			clauses = append(clauses, "files in "+nameVolumes(data.Shared)+" stay, because they are shared")
		}
		if data.HasLogsElsewhere {
			clauses = append(clauses, "output that has gone to the journal, to syslog or to log.file stays")
		}
		if data.HasEarlierRepository {
			clauses = append(clauses, "snapshots stay in a repository that "+tree.TreeName(pool)+" no longer has")
		}
		return textutil.JoinClauses(clauses...)
	})
}
