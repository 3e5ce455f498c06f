package restic

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
)

// This file lists the snapshots of a repository in which some cannot be read. Before version 0.20, restic warns of those and
// lists the others. Later versions fail at the first one and list nothing, so the others are then asked for by their ids.

const (
	// maxSnapshotArguments limits the ids on one command line.
	maxSnapshotArguments = 1000
	// maxStalledSnapshots limits the snapshots that a list waits for in vain. With more, the server is at fault.
	maxStalledSnapshots = 3
	// maxNamedSnapshots limits the ids in an UnreadableError.
	maxNamedSnapshots = 10
)

// UnreadableError means that a list lacks snapshots that restic cannot read. The rest of the list is valid. The missing
// snapshots may be of any tree, so such a list does not prove that a backup does not exist.
type UnreadableError string

func (e UnreadableError) Error() string { return string(e) }

// The first group of each of these patterns is the short id of a snapshot.
var (
	// skippedSnapshotText matches the warnings with which restic leaves out a snapshot. It still exits with 0.
	skippedSnapshotText = regexp.MustCompile(`(?:could not load snapshot |Ignoring ")([0-9a-f]{8}).*`)
	// failedSnapshotText matches the error at which restic exits, and the retries of a download, which go on for 15 minutes.
	failedSnapshotText = regexp.MustCompile(`(?:failed to load snapshot |Load\(<snapshot/)([0-9a-f]{8}).*`)
)

// listedSnapshot is a snapshot as restic prints it.
type listedSnapshot struct {
	ID   string
	Tags []string
	// Original is its first id, if it has been changed or copied.
	Original string
}

// listing collects the results of the runs of `restic snapshots` for one list.
type listing struct {
	client    Client
	patience  patience
	snapshots []listedSnapshot
	// unreadable has restic's message for each snapshot that it cannot read, by the short id.
	unreadable map[string]string
	stalls     int
}

// listSnapshots returns all readable snapshots with a tag, and possibly others. It may return them together with an
// UnreadableError.
func (c Client) listSnapshots(ctx context.Context, tag string, p patience) ([]listedSnapshot, error) {
	l := &listing{client: c, patience: p, unreadable: make(map[string]string)}
	err := l.read(ctx, "--tag="+tag)
	if shortID, _ := findFailedSnapshot(err); shortID != "" {
		err = l.readByIDs(ctx, err)
	}
	if err != nil {
		return nil, err
	}
	return l.snapshots, l.unreadableError()
}

// read adds the snapshots that some arguments select. restic refuses ids together with a filter.
func (l *listing) read(ctx context.Context, selection ...string) error {
	out, err := l.client.run(ctx, call{args: append([]string{"snapshots", "--no-lock", "--json"}, selection...), patience: l.patience})
	if err != nil {
		return err
	}
	var listed []listedSnapshot
	if err := json.Unmarshal(out.stdout, &listed); err != nil {
		return fmt.Errorf("cannot read restic's list of snapshots: %w", err)
	}
	l.snapshots = append(l.snapshots, listed...)
	for _, warning := range skippedSnapshotText.FindAllStringSubmatch(out.stderr, -1) {
		l.unreadable[warning[1]] = warning[0]
	}
	return nil
}

// findFailedSnapshot returns the short id of the snapshot at which a run has failed, with restic's message, or "".
func findFailedSnapshot(err error) (shortID, message string) {
	f, isFailure := errors.AsType[*failure](err)
	if !isFailure {
		return "", ""
	}
	for _, match := range failedSnapshotText.FindAllStringSubmatch(f.output, -1) {
		shortID, message = match[1], match[0] // the earlier ones may have succeeded at a later try
	}
	return shortID, message
}

// readByIDs adds all snapshots that can be read, after the run for the whole repository has ended with the error failed.
func (l *listing) readByIDs(ctx context.Context, failed error) error {
	ids, err := l.listIDs(ctx)
	if err != nil {
		return err
	}
	if err := l.readAfterFailure(ctx, ids, failed); err != nil {
		return err
	}
	// Lists take no lock, so a snapshot also fails if another program has just removed it.
	if len(l.unreadable) > 0 {
		ids, err = l.listIDs(ctx)
	}
	maps.DeleteFunc(l.unreadable, func(shortID, _ string) bool { return !slices.ContainsFunc(ids, hasShortID(shortID)) })
	return err
}

func hasShortID(shortID string) func(id string) bool {
	return func(id string) bool { return strings.HasPrefix(id, shortID) }
}

// listIDs returns the ids of all snapshots. For that, restic reads only the names of their files.
func (l *listing) listIDs(ctx context.Context) ([]string, error) {
	out, err := l.client.run(ctx, call{args: []string{"list", "--no-lock", "snapshots"}, patience: l.patience})
	return slices.DeleteFunc(strings.Fields(string(out.stdout)), func(word string) bool { return !snapshotID.MatchString(word) }), err
}

// readAfterFailure adds the snapshots with some ids, except for the snapshot at which their run has failed.
func (l *listing) readAfterFailure(ctx context.Context, ids []string, failed error) error {
	if f, _ := errors.AsType[*failure](failed); f.exitCode == 0 { // restic was ended, and has not exited by itself
		l.stalls++
	}
	if l.stalls > maxStalledSnapshots {
		return failed
	}
	shortID, message := findFailedSnapshot(failed)
	others := slices.DeleteFunc(slices.Clone(ids), hasShortID(shortID))
	groups := slices.Collect(slices.Chunk(others, maxSnapshotArguments))
	if len(ids)-len(others) == 1 {
		l.unreadable[shortID] = message
	} else { // the short id is of no snapshot any more, or of several
		for _, id := range ids {
			if strings.HasPrefix(id, shortID) {
				groups = append(groups, []string{id})
			}
		}
	}
	for _, group := range groups {
		err := l.read(ctx, group...)
		if shortID, _ := findFailedSnapshot(err); shortID != "" && slices.ContainsFunc(group, hasShortID(shortID)) {
			err = l.readAfterFailure(ctx, group, err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// unreadableError returns an UnreadableError with the fix, or nil if all snapshots were read.
func (l *listing) unreadableError() error {
	ids := slices.Sorted(maps.Keys(l.unreadable))
	if len(ids) == 0 {
		return nil
	}
	reason := l.client.quoteReason(l.unreadable[ids[0]])
	if len(ids) == 1 {
		return UnreadableError(fmt.Sprintf(`restic cannot read the snapshot %s (%s); in the folder "snapshots" of the repository, `+
			"make the file that begins with that id readable, or delete it if it is damaged", ids[0], reason))
	}
	if more := len(ids) - maxNamedSnapshots; more > 0 {
		ids = append(ids[:maxNamedSnapshots], fmt.Sprint(more, " more"))
	}
	return UnreadableError(fmt.Sprintf(`restic cannot read the snapshots %s (%s); in the folder "snapshots" of the repository, `+
		"make the files that begin with these ids readable, or delete those that are damaged", textutil.AndList(ids), reason))
}
