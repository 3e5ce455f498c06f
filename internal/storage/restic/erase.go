package restic

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/wire/plan"
)

// This file removes the snapshots of erased volumes, with their data.

// erasedTag begins a tag that names a volume whose snapshot was taken out of a backup. It is a stored format.
const erasedTag = "erased="

// refusedPruneText matches the answer of an append-only server to a prune.
var refusedPruneText = regexp.MustCompile(`Remove\(<(?:data|index)/.*(?i:[ (]40[13]\b|forbidden)`)

// IsErasedBy reports whether an erasure of a cluster covers the snapshot. Unless it names the snapshot, it covers none of
// another cluster, which may be in production while this cluster is a rehearsal.
func (s Snapshot) IsErasedBy(e plan.Erasure, clusterID string) bool {
	if e.Backup != "" {
		return slices.Contains(e.Volumes, s.Volume) && s.Backup == e.Backup && s.At == e.At
	}
	cluster, id, _ := s.SplitIdentity()
	return cluster == clusterID && e.Covers(s.Volume, id)
}

// Erase removes some snapshots of a tree, and then all data that no other snapshot needs. It can be repeated after an
// interruption at any point. exists is false if there is no repository, and the Task expects none.
func (c Client) Erase(ctx context.Context, treeName string, isErased func(Snapshot) bool) (exists bool, err error) {
	id, err := c.readID(ctx)
	switch {
	case resticSaysNoRepository(err) && c.Task.ID == "":
		return false, c.checkParentFolder(ctx)
	case err != nil:
		return false, err
	case c.Task.ID != "" && id != c.Task.ID:
		return false, ErrOtherRepository
	}
	all, err := c.listAll(ctx, treeName, transferPatience)
	if err != nil { // an unreadable snapshot may be one of them
		return true, err
	}
	if err := c.markErasedVolumes(ctx, all, isErased); err != nil {
		return true, err
	}
	var ids []string
	for _, s := range all {
		if isErased(s) {
			ids = append(ids, s.ID)
		}
	}
	for some := range slices.Chunk(ids, maxRemovals) {
		err := c.runWhenUnlocked(ctx, forgetCall(some...))
		if resticSays(err, refusedRemovalText) {
			return true, fmt.Errorf("it is append-only, so run `restic forget %s` and `restic prune --max-unused 0` on its server", formatShortIDs(some))
		}
		if err != nil {
			return true, err
		}
	}
	// By default, restic leaves unused data in files that are mostly in use.
	err = c.runWhenUnlocked(ctx, call{args: []string{"prune", "--quiet", "--max-unused=0"}, patience: upkeepPatience, hopeless: refusedPruneText})
	if len(ids) == 0 && resticSays(err, refusedPruneText) { // only the owner of the server can have removed the snapshots
		return true, nil
	}
	return true, err
}

func formatShortIDs(ids []string) string {
	var short []string
	for _, id := range ids {
		short = append(short, id[:shortIDLength])
	}
	return strings.Join(short, " ")
}

// markErasedVolumes keeps the backups complete that lose only some of their volumes. It names those volumes in tags of one of
// the remaining snapshots. all is sorted as listAll sorts it.
func (c Client) markErasedVolumes(ctx context.Context, all []Snapshot, isErased func(Snapshot) bool) error {
	idsByFlags := make(map[string][]string) // each run of restic takes about a second, and most backups need the same tags
	for _, backup := range groupByBackup(all) {
		staying := slices.DeleteFunc(slices.Clone(backup), isErased)
		if len(staying) == 0 {
			continue
		}
		var tags []string
		known := listVolumesOfBackup(staying)
		for _, volume := range listVolumesOfBackup(backup) {
			if _, isKnown := slices.BinarySearch(known, volume); !isKnown {
				tags = append(tags, "--add="+erasedTag+volume)
			}
		}
		if flags := strings.Join(tags, " "); flags != "" {
			idsByFlags[flags] = append(idsByFlags[flags], staying[0].ID)
		}
	}
	for _, flags := range slices.Sorted(maps.Keys(idsByFlags)) {
		for ids := range slices.Chunk(idsByFlags[flags], maxSnapshotArguments) {
			retag := call{args: slices.Concat([]string{"tag", "--quiet"}, strings.Fields(flags), ids), patience: upkeepPatience, hopeless: failedRemovalText}
			if err := c.runWhenUnlocked(ctx, retag); err != nil {
				return err
			}
		}
	}
	return nil
}

// listVolumesOfBackup returns the volumes that some snapshots have, or name as erased, sorted.
func listVolumesOfBackup(snapshots []Snapshot) (volumes []string) {
	for _, s := range snapshots {
		volumes = append(append(volumes, s.Volume), strings.Fields(s.erased)...)
	}
	slices.Sort(volumes)
	return slices.Compact(volumes)
}

// readErasedTags sets the fields of a snapshot that markErasedVolumes has changed.
func (s *Snapshot) readErasedTags(l listedSnapshot) {
	for _, tag := range l.Tags {
		if volume, isErased := strings.CutPrefix(tag, erasedTag); isErased && strings.Contains(volume, "/") {
			s.erased, s.FirstID = s.erased+" "+volume, cmp.Or(l.Original, l.ID)
		}
	}
}
