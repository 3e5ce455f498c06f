package restic

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/wire/repostate"
	"github.com/selfware/selfware/tree"
)

// This file checks a repository, and removes its expired snapshots.

var (
	// lostDataText and fullText match faults that older versions retry for a minute for each file.
	lostDataText = regexp.MustCompile(`pack \w+: (does not exist|unexpected file size)|Load\(<data/.*retrying after [^:]*:.*` + notFound)
	fullText     = regexp.MustCompile(`Save\(<.*(?i:no space left|quota exceeded|insufficient storage)`)
	damageText   = regexp.MustCompile(`repository contains errors|LoadIndex returned errors|invalid data returned|ciphertext verification failed|` + lostDataText.String())
	// refusedRemovalText matches the answer of an append-only server.
	refusedRemovalText = regexp.MustCompile(`Remove\(<snapshot/.*(?i:[ (]40[13]\b|forbidden|denied|not permitted)`)
	// Some versions exit with 0 although they could not remove a snapshot.
	failedRemovalText = regexp.MustCompile(`unable to remove|` + refusedRemovalText.String())
)

// check checks the structure of the repository, and reads a part of its data.
func (c Client) check(ctx context.Context, part int) repostate.Check {
	read := fmt.Sprintf("--read-data-subset=%d/%d", part, repostate.Parts)
	if part == repostate.AllParts {
		read = "--read-data"
	}
	result := repostate.Check{Part: part}
	if err := c.runAfterUnlock(ctx, call{args: []string{"check", read}, patience: upkeepPatience, hopeless: lostDataText}); err != nil {
		result.Fault, result.IsDamaged = err.Error(), resticSays(err, damageText)
	}
	return result
}

const (
	// minKept is how many earlier snapshots of a volume stay beside a new snapshot, whatever their age.
	minKept = 3
	// maxExpiryDelay limits how long an expired snapshot waits for others, since each removal rewrites parts of the repository.
	maxExpiryDelay = 24 * time.Hour
	// maxRemovals keeps the command line short. The next backup removes the rest.
	maxRemovals = 1000
)

// findExpired returns the ids of the snapshots to remove now. existing is sorted by time. Only a new backup of the same
// volume makes a snapshot expire, so the snapshots of a lost volume stay. So do the backups with a snapshot in kept.
func findExpired(existing []Snapshot, stored []Source, keep time.Duration, kept ...string) (ids []string) {
	isDue, isKept := false, findNewestBackups(existing, stored)
	for _, s := range existing {
		isKept[s.Backup] = isKept[s.Backup] || slices.Contains(kept, s.ID)
	}
	for _, s := range existing {
		age := stored[0].At.Time().Sub(s.At.Time())
		if keep > 0 && age > keep && !isKept[s.Backup] && slices.ContainsFunc(stored, s.isOfVolume) {
			ids, isDue = append(ids, s.ID), isDue || age > keep+min(keep/10, maxExpiryDelay)
		}
	}
	if !isDue {
		return nil
	}
	return ids
}

// findLastBefore returns the ids of the snapshots in the last complete backup of each stored volume before each of some times.
func findLastBefore(existing []Snapshot, stored []Source, times []tree.WallTime) (ids []string) {
	newestFirst := slices.Concat(completeBackups(existing)...)
	slices.Reverse(newestFirst)
	for _, source := range stored {
		for _, t := range times {
			if i := slices.IndexFunc(newestFirst, func(s Snapshot) bool { return s.At < t && s.isOfVolume(source) }); i >= 0 {
				ids = append(ids, newestFirst[i].ID)
			}
		}
	}
	return ids
}

func (s Snapshot) isOfVolume(source Source) bool {
	return s.Volume == source.Volume && s.Identity == source.Identity
}

// findNewestBackups returns the stored backup, and the last minKept complete backups of each of its volumes. It takes the
// last both by time and by number, because a clock can be wrong, and numbers go back when the cluster's state is restored.
func findNewestBackups(existing []Snapshot, stored []Source) map[string]bool {
	byTime := slices.Concat(completeBackups(existing)...)
	byNumber := slices.SortedFunc(slices.Values(byTime), func(a, b Snapshot) int {
		return cmp.Or(cmp.Compare(len(a.Backup), len(b.Backup)), cmp.Compare(a.Backup, b.Backup))
	})
	newest := map[string]bool{stored[0].Backup: true}
	for _, source := range stored {
		for _, sorted := range [][]Snapshot{byTime, byNumber} {
			earlier := slices.DeleteFunc(slices.Clone(sorted), func(s Snapshot) bool { return !s.isOfVolume(source) || s.Backup == source.Backup })
			for _, s := range earlier[max(0, len(earlier)-minKept):] {
				newest[s.Backup] = true
			}
		}
	}
	return newest
}

func forgetCall(ids ...string) call {
	return call{args: append([]string{"forget", "--quiet"}, ids...), patience: upkeepPatience, hopeless: failedRemovalText}
}

// removeSnapshots removes snapshots and their data. If another program is using the repository, a later backup does that.
// It does not use forget --prune, with which version 0.18.0 also deletes the data of snapshots that it could not remove.
func (c Client) removeSnapshots(ctx context.Context, ids []string) error {
	if len(ids) == 0 {
		return nil
	}
	err := c.runAfterUnlock(ctx, forgetCall(ids[:min(len(ids), maxRemovals)]...))
	if err == nil {
		err = c.runAfterUnlock(ctx, call{args: []string{"prune", "--quiet"}, patience: upkeepPatience})
	}
	if resticSaysLocked(err) {
		return nil
	}
	return err
}
