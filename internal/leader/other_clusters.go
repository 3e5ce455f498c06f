package leader

import (
	"context"
	"slices"

	"github.com/selfware/selfware/internal/storage/restic"
	"github.com/selfware/selfware/tree"
)

// ListSnapshotsOfOtherClusters returns the snapshots that other clusters have stored for the tree of a volume, the oldest
// first. The cluster need not have that tree, and a missing repository counts as empty. It may return snapshots together
// with a restic.UnreadableError.
func (c *Coordinator) ListSnapshotsOfOtherClusters(ctx context.Context, volume string, settings *tree.Backup) ([]restic.Snapshot, error) {
	if _, err := c.leadingTerm(); err != nil {
		return nil, err
	}
	repository, nodes := c.findRepositoryReaders(settings)
	repository.MayBeMissing = true
	backups, err := c.listSnapshotsOn(ctx, nodes, volume, repository)
	return slices.DeleteFunc(slices.Concat(backups...), func(s restic.Snapshot) bool {
		cluster, _, _ := s.SplitIdentity()
		return cluster == c.cfg.ClusterID
	}), err
}
