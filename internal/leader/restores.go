package leader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/bulkio"
	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file puts restores into the plans, and exports backups.

// addRestoresToPlan completes the transfers of restores in the plan of a node.
func (b *backupState) addRestoresToPlan(p *plan.Volumes, node string, unseal Unsealer) {
	for _, r := range b.restores {
		isOfRestore := func(t plan.Transfer) bool { return t.Generation == r.Number }
		if i := slices.IndexFunc(p.Outgoing, isOfRestore); i >= 0 {
			p.Outgoing[i].Sources = sourcesOf(r)
		}
		i := slices.IndexFunc(p.Incoming, isOfRestore)
		if i < 0 {
			continue
		}
		switch t := &p.Incoming[i]; {
		case r.Settings != nil:
			t.Snapshots, t.Bytes, t.Repository = r.Snapshots, r.Bytes, new(openRepository(r.Settings, b.secrets, unseal))
		case len(r.Sources) == 0:
			t.FromCopy = r.Copy
		case t.Peer.ID == node:
			t.Sources, t.Peer.Worker = sourcesOf(r), false // a worker node trusts its own files
			p.Outgoing = append(p.Outgoing, *t)
		default:
			t.Sources = sourcesOf(r)
		}
	}
}

// sourcesOf returns plan.Transfer.Sources.
func sourcesOf(r fsm.Restore) (sources []plan.Volume) {
	for _, name := range r.Sources {
		sources = append(sources, plan.Volume{Name: name, Generation: r.Copy})
	}
	return sources
}

// ExportCopy writes the copy that a node has as a tar stream.
func (c *Coordinator) ExportCopy(ctx context.Context, backup fsm.BackupCopy, w io.Writer) error {
	if _, err := c.exportBackup(ctx, backup.Node, backup.Volume, volume.BackupExport{Copy: backup.Number}, w); err != nil {
		return fmt.Errorf("cannot export %s from %s: %w", backup.Name(), backup.NodeName, err)
	}
	return nil
}

// ExportSnapshot writes a snapshot in the repository of some settings as a tar stream. A node that has restic and enough room
// fetches it first.
func (c *Coordinator) ExportSnapshot(ctx context.Context, snapshot restic.Snapshot, settings *tree.Backup, w io.Writer) (err error) {
	repository, nodes := c.findRepositoryReaders(settings)
	export := volume.BackupExport{Snapshot: snapshot.ID, Bytes: snapshot.Bytes, Repository: repository}
	for _, n := range nodes {
		hasBegun, failure := c.exportBackup(ctx, n.ID, snapshot.Volume, export, w)
		if failure == nil {
			return nil
		}
		err = errors.Join(err, fmt.Errorf("cannot export the snapshot on %s: %w", n.Name, failure))
		if hasBegun || ctx.Err() != nil {
			break
		}
	}
	return cmp.Or(err, errors.New("no node is running"))
}

// exportBackup copies an archive from the store of a node to w. hasBegun is false if the store has not accepted the request.
func (c *Coordinator) exportBackup(ctx context.Context, node, name string, export volume.BackupExport, w io.Writer) (hasBegun bool, err error) {
	client := c.clientFor(node)
	defer c.closeClient(client)
	archive, err := client.ExportBackup(ctx, name, export)
	if err != nil {
		return false, err
	}
	defer archive.Close()
	_, err = bulkio.Copy(w, archive)
	return true, err
}
