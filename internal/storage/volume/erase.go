package volume

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file erases all copies of some volumes, on this node and in a repository. An erasure is a release that the log has
// recorded, so it covers stranded copies too.

const (
	// deletionWait is how long Erase waits for the cleaner, and deletionPoll is how often it looks.
	deletionWait = 2 * time.Second
	deletionPoll = 20 * time.Millisecond
)

// Erase deletes the copies that some erasures cover. An erasure is done only when its data has left the disk.
func (m *Manager) Erase(ctx context.Context, erasures []plan.Erasure) plan.ErasureReport {
	defer wait.Wake(m.wakeReconciler)
	report := plan.ReportErasures(erasures, func(e plan.Erasure) error {
		// The steps follow the order in which copies are renamed, so that none slips through.
		return cmp.Or(m.checkNoTransferOf(e), m.eraseBackupsAndIncoming(e), m.eraseInstalled(ctx, e), m.eraseRetired(e), m.cfg.Place.checkNoImageOf(e))
	})
	if !m.awaitDeletions(ctx) {
		return plan.ErasureReport{Why: "files in " + filepath.Join(m.cfg.Place.Store, discardedFolder) + " are still being deleted"}
	}
	return report
}

// checkNoTransferOf returns an error while a transfer from before an erasure may still write a copy of its volumes.
func (m *Manager) checkNoTransferOf(e plan.Erasure) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	var transfers []plan.Transfer
	if m.plan != nil {
		transfers = slices.Clone(m.plan.Incoming)
	}
	for _, j := range m.jobs {
		transfers = append(transfers, j.transfer)
	}
	for _, t := range transfers {
		if slices.ContainsFunc(t.Volumes, func(v plan.Volume) bool { return e.Covers(v.Name, t.Generation) }) {
			return fmt.Errorf("a %s of the data has not ended yet", t.Kind)
		}
	}
	return nil
}

// eraseBackupsAndIncoming also covers the folders that this machine has left as an earlier node of the cluster.
func (m *Manager) eraseBackupsAndIncoming(e plan.Erasure) (err error) {
	m.diskMu.Lock()
	defer m.diskMu.Unlock()
	place := m.cfg.Place
	for _, kind := range []string{backupsFolder, incomingFolder} {
		for _, owner := range listNames(filepath.Join(place.Store, kind)) {
			for _, c := range listNumbered(filepath.Join(place.Store, kind, owner)) {
				if e.Covers(c.name, c.number) && !m.hasJob(c.number) && (owner == place.ownerName() || place.isErased(e, c)) {
					err = errors.Join(err, m.discardCopy(c.dir))
				}
			}
		}
	}
	return err
}

// isErased reports whether the stamp of a copy says that an erasure covers it.
func (p Place) isErased(e plan.Erasure, c diskCopy) bool {
	if !e.Covers(c.name, 0) {
		return false
	}
	s, err := readStamp(c.dir)
	return err == nil && s.Cluster == p.Cluster && e.Covers(c.name, s.ID)
}

func (m *Manager) eraseInstalled(ctx context.Context, e plan.Erasure) (err error) {
	place := m.cfg.Place
	for _, name := range slices.DeleteFunc(slices.Clone(e.Volumes), func(name string) bool { return !tree.ValidVolumeName(name) }) {
		c := diskCopy{name: name, dir: homeDir(place.Store, name)}
		s, stampErr := readStamp(c.dir)
		if stampErr != nil || !place.isErased(e, c) {
			continue
		}
		failed := m.whileUnused(ctx, c, s.Generation, func() error {
			if !place.isErased(e, c) { // a new volume has just taken its place
				return nil
			}
			return m.logAndDiscard(c, s)
		})
		if failed != nil {
			err = fmt.Errorf("cannot delete %s yet: %w", name, failed)
		}
	}
	return err
}

func (m *Manager) eraseRetired(e plan.Erasure) (err error) {
	m.diskMu.Lock()
	defer m.diskMu.Unlock()
	for _, c := range m.cfg.Place.listRetired() {
		if m.cfg.Place.isErased(e, c) {
			err = errors.Join(err, m.discardCopy(c.dir))
		}
	}
	return err
}

// checkNoImageOf returns an error while the node has the image of an erased mirror. The agent deletes that image.
func (p Place) checkNoImageOf(e plan.Erasure) error {
	root := filepath.Join(p.Store, MirrorsFolder)
	for _, id := range listNames(root) {
		var image ImageOwner
		text, err := os.ReadFile(filepath.Join(root, id, ImageStateFile))
		if err != nil || json.Unmarshal(text, &image) != nil {
			continue
		}
		if image.Cluster == p.Cluster && image.Node == p.Node && e.Covers(image.Volume, image.VolumeID) {
			return fmt.Errorf("the image of %s in %s is not deleted yet", image.Volume, filepath.Join(root, id))
		}
	}
	return nil
}

// awaitDeletions reports whether the cleaner deletes the copies that are discarded now within deletionWait.
func (m *Manager) awaitDeletions(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, deletionWait)
	defer cancel()
	root := filepath.Join(m.cfg.Place.Store, discardedFolder)
	for _, name := range listNames(root) {
		for slices.Contains(listNames(root), name) {
			if !wait.Sleep(ctx, deletionPoll) {
				return false
			}
		}
	}
	return true
}

// EraseSnapshotsPath is the path of the request that EraseSnapshots sends.
const EraseSnapshotsPath = Prefix + "erase-snapshots"

// SnapshotErasure asks a store to erase snapshots of one tree.
type SnapshotErasure struct {
	Tree       string          `json:"tree"`
	Erasures   []plan.Erasure  `json:"erasures"`
	Repository plan.Repository `json:"repository"`
	// RepositoryID is the id that the repository must have, or "" if none is known.
	RepositoryID string `json:"repository_id,omitempty"`
}

func (m *Manager) serveSnapshotErasure(w http.ResponseWriter, r request) error {
	var in SnapshotErasure
	if err := json.NewDecoder(io.LimitReader(r.Body, maxRepositoryBytes)).Decode(&in); err != nil {
		return err
	}
	if err := restic.CheckInstalled(); err != nil {
		http.Error(w, err.Error(), http.StatusNotImplemented)
		return nil
	}
	in.Repository.Task.ID = in.RepositoryID
	exists, err := m.resticFor(in.Repository).Erase(r.Context(), in.Tree, func(s restic.Snapshot) bool {
		return slices.ContainsFunc(in.Erasures, func(e plan.Erasure) bool { return s.IsErasedBy(e, m.cfg.Place.Cluster) })
	})
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(exists)
}

// EraseSnapshots asks a store for restic.Client.Erase. base and refused are those of ListSnapshots.
func EraseSnapshots(ctx context.Context, client *http.Client, base string, in SnapshotErasure) (exists, refused bool, err error) {
	request, err := json.Marshal(in)
	if err != nil {
		return false, true, err
	}
	body, err := callStore(ctx, client, http.MethodPost, addressOf(base, "erase-snapshots", "", 1), bytes.NewReader(request))
	if err != nil {
		_, refused = errors.AsType[refusal](err)
		return false, refused, err
	}
	defer body.Close()
	err = json.NewDecoder(body).Decode(&exists)
	return exists, false, err
}
