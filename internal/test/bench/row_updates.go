package bench

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"syscall"
	"time"
)

// Sample counts and sizes of rows (z5) and (z6) at full size.
const (
	localImageCount     = 3
	unchangedApplyCount = 5

	manyFiles       = 50_000
	manyFilesPerDir = 50
	manyFileBytes   = 2000 // on average
	oneFileUpdates  = 3
)

// rowUnchangedImages is row (z5): an apply whose local images have not changed, beside the same apply with their digests.
func (l *lab) rowUnchangedImages(ctx context.Context) error {
	return l.withImages(ctx, func(c *realCluster) error {
		const name = "unchanged"
		dataDir, local := c.nodes[0].dir, "name: "+name+"\nchildren:\n"
		var size int64
		for i := range localImageCount {
			id := fmt.Sprint("c", i)
			b, err := l.writeMixedBuild(filepath.Join(c.dir, id))
			if err != nil {
				return err
			}
			if err := errors.Join(b.addText(id, 100), l.makeImage(b)); err != nil {
				return err
			}
			keys, err := l.prepareDeploy(b)
			if err != nil {
				return err
			}
			local, size = local+formatChild(name, id, l.argv, c.nodes[i%clusterSize], keys), size+b.size
		}
		if err := c.applyFile(ctx, dataDir, local, nil); err != nil {
			return err
		}
		if _, err := c.waitUntilRunning(ctx, name); err != nil {
			return err
		}
		pinned, err := c.nodes[0].client.Spec(ctx, name)
		if err := errors.Join(err, c.flushDisk()); err != nil {
			return err
		}
		samples := make(map[string][]float64)
		for range unchangedApplyCount {
			for _, text := range []string{local, pinned} {
				began := monotonicNow()
				if err := c.applyFile(ctx, dataDir, text, nil); err != nil {
					return err
				}
				samples[text] = append(samples[text], toMillis(monotonicNow()-began))
			}
		}
		l.addResult(Result{
			Row: "z5", What: fmt.Sprintf("apply with %d unchanged local images of %d MB in all", localImageCount, size/megabyte), Unit: "ms",
			Floor: "the same tree with the digests of its images", Bare: summarize(samples[pinned]), Ours: summarize(samples[local]),
			goal: goal{stat: byMedian, maxRatio: 2},
		})
		return c.deleteTree(ctx, name)
	})
}

// rowOneChangedFile is row (z6): what one changed file among many costs a node, beside the first deploy.
func (l *lab) rowOneChangedFile(ctx context.Context) error {
	if syscall.Geteuid() != 0 {
		l.logProgress("only nodes that run as root share files between revisions, so the row is skipped")
		return nil
	}
	return l.withStores(ctx, func(c *realCluster) error {
		b, err := writeManyFiles(filepath.Join(c.dir, "many"), l.scaleSize(manyFiles, 1))
		if err != nil {
			return err
		}
		first, err := l.measureDeploys(ctx, c, b, 1)
		if err != nil {
			return err
		}
		updates, err := l.measureDeploys(ctx, c, b, oneFileUpdates)
		if err != nil {
			return err
		}
		var growth []float64
		for i := range c.nodes {
			growth = append(growth, (updates.storeSizes[i]-first.storeSizes[i])/oneFileUpdates)
		}
		const floor = "the first deploy of the same files"
		const cause = "A node reads and verifies each unchanged file before it links the file into the new revision."
		l.addResult(Result{
			Row: "z6", What: fmt.Sprintf("one changed file among %d: processor time of a node", len(b.textFiles)), Unit: "ms",
			Floor: floor, Bare: summarize(first.processor), Ours: summarize(updates.processor), goal: goal{stat: byMedian, maxRatio: 0.2, cause: cause},
		})
		l.addResult(Result{
			Row: "z6", What: "the same: disk space of a node", Unit: "MB",
			Floor: floor, Bare: summarize(first.storeSizes), Ours: summarize(growth), goal: goal{stat: byMedian, maxRatio: 0.2},
		})
		return nil
	})
}

// deployCosts describes a series of deploys.
type deployCosts struct {
	// processor has the milliseconds that each node has used for each deploy.
	processor []float64
	// storeSizes has the megabytes in each node's store after the last deploy.
	storeSizes []float64
}

// measureDeploys changes one line of a build and deploys it to all nodes, count times.
func (l *lab) measureDeploys(ctx context.Context, c *realCluster, b *build, count int) (costs deployCosts, err error) {
	for range count {
		if err := errors.Join(b.changeOneLine(), c.flushDisk()); err != nil {
			return costs, err
		}
		before := c.processorTimeOfNodes()
		if _, err := l.deployBuild(ctx, c, c.nodes[0].dir, filepath.Base(b.dir), b, nil); err != nil {
			return costs, err
		}
		for i, after := range c.processorTimeOfNodes() {
			costs.processor = append(costs.processor, toMillis(after-before[i]))
		}
	}
	costs.storeSizes, err = c.sizeOfStores()
	return costs, err
}

// processorTimeOfNodes returns, for each node, the processor time of its keeper and of the keeper's living descendants.
func (c *realCluster) processorTimeOfNodes() (times []time.Duration) {
	children := childrenByParent()
	for _, m := range c.nodes {
		times = append(times, route{pids: listFamily(m.proc.pid(), children)}.processorTime())
	}
	return times
}

// sizeOfStores returns the megabytes of disk space of each node's store. A file with several names counts once.
func (c *realCluster) sizeOfStores() ([]float64, error) {
	sizes := make([]float64, len(c.nodes))
	for i, m := range c.nodes {
		seen := make(map[uint64]bool)
		err := filepath.WalkDir(m.dir+".store", func(path string, _ fs.DirEntry, err error) error {
			var stat syscall.Stat_t
			if err == nil {
				err = syscall.Lstat(path, &stat)
			}
			if !seen[stat.Ino] {
				seen[stat.Ino] = true
				sizes[i] += float64(stat.Blocks*512) / megabyte
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return sizes, nil
}
