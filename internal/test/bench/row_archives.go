package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

const (
	archiveRounds         = 3
	archiveLargeFileBytes = 60 * megabyte
	archiveSmallFiles     = 20_000
)

// rowArchives is row (x5): volumes import and volumes export, beside tar.
func (l *lab) rowArchives(ctx context.Context) error {
	if _, err := exec.LookPath("tar"); err != nil {
		l.logProgress("  not measured: tar is not installed")
		return nil
	}
	// Each round keeps two folders and up to four archives, because deleting them would slow down the next round.
	fits, err := l.hasDiskForVolumes(6 * (archiveRounds + 1) * int64(l.scaleSize(350*megabyte, 1)))
	if !fits {
		return err
	}
	return l.withStores(ctx, func(c *realCluster) error {
		large := newBuild(filepath.Join(c.dir, "large"))
		small, err := writeManyFiles(filepath.Join(c.dir, "small"), l.scaleSize(archiveSmallFiles, 1))
		if err := errors.Join(err, large.addNoise("data", largeFiles, l.scaleSize(archiveLargeFileBytes, 1))); err != nil {
			return err
		}
		if err := l.measureArchives(ctx, c, large, largeFiles); err != nil {
			return err
		}
		if err := l.measureArchives(ctx, c, small, len(small.textFiles)); err != nil {
			return err
		}
		return l.measureExportInUse(ctx, c)
	})
}

// measureArchives imports and exports b on the leader, in turns with tar.
func (l *lab) measureArchives(ctx context.Context, c *realCluster, b *build, fileCount int) error {
	s, err := c.waitUntilHealthy(ctx)
	if err != nil {
		return err
	}
	leader, archive := c.nodeByName(s.Cluster.Leader), b.dir+".tar"
	if _, err := runCommand(newCommand(ctx, "tar", "-C", b.dir, "-cf", archive, "."), nil); err != nil {
		return err
	}
	var imports, extractions, exports, creations []float64
	for round := range archiveRounds {
		dir := fmt.Sprintf("%s-%d", b.dir, round)
		volume, exported := "archives/"+filepath.Base(dir), dir+"-exported.tar"
		for _, step := range []struct {
			samples *[]float64
			cmd     *exec.Cmd
		}{
			{&extractions, newCommand(ctx, "sh", "-c", `mkdir "$1" && tar -C "$1" -xf "$2" && sync -f "$1"`, "sh", dir, archive)},
			{&imports, c.newClientCommand(ctx, leader.dir, "volumes", "import", volume, archive, "--node", leader.name)},
			{&creations, newTarCommand(ctx, dir, dir+".tar")},
			{&exports, c.newClientCommand(ctx, leader.dir, "volumes", "export", volume, exported)},
		} {
			took, err := c.timeCommand(step.cmd)
			if err != nil {
				return err
			}
			*step.samples = append(*step.samples, took)
		}
		if err := b.checkExport(exported); err != nil {
			return err
		}
	}
	what, want := fmt.Sprintf("%d files with %s", fileCount, b.describe()), goal{stat: byMedian, maxRatio: nearFloor}
	l.addResult(Result{
		Row: "x5", What: "import of " + what, Unit: "ms", Floor: "tar -x, and a sync of the file system",
		Bare: summarize(extractions), Ours: summarize(imports), goal: want,
	})
	l.addResult(Result{
		Row: "x5", What: "export of " + what, Unit: "ms", Floor: tarFloor,
		Bare: summarize(creations), Ours: summarize(exports), goal: want,
	})
	return nil
}

// measureExportInUse exports the volume of a running child on the child's node, in turns with tar.
func (l *lab) measureExportInUse(ctx context.Context, c *realCluster) error {
	if os.Geteuid() != 0 {
		l.logProgress("  not measured: a volume in use, because only root can freeze its child")
		return nil
	}
	v, err := l.startChildWithVolume(ctx, c, "used")
	if err != nil {
		return err
	}
	b := newBuild(v.Path)
	if err := b.addNoise("data", largeFiles, l.scaleSize(archiveLargeFileBytes, 1)); err != nil {
		return err
	}
	var exports, creations []float64
	for round := range archiveRounds {
		base := filepath.Join(c.dir, fmt.Sprint("used-", round))
		created, err1 := c.timeCommand(newTarCommand(ctx, v.Path, base+".tar"))
		exported, err2 := c.timeCommand(c.newClientCommand(ctx, c.nodeByName(v.Node).dir, "volumes", "export", v.Name, base+"-exported.tar"))
		if err := cmp.Or(err1, err2, b.checkExport(base+"-exported.tar")); err != nil {
			return err
		}
		exports, creations = append(exports, exported), append(creations, created)
	}
	const cause = "The node copies the files before it packs them, so that the archive shows one moment and the child pauses only briefly."
	l.addResult(Result{
		Row: "x5", What: fmt.Sprintf("export of %d files with %s that are in use", largeFiles, b.describe()), Unit: "ms", Floor: tarFloor,
		Bare: summarize(creations), Ours: summarize(exports), goal: goal{stat: byMedian, maxRatio: 2.5, cause: cause},
	})
	return nil
}

const tarFloor = "tar -c, and a sync of the archive"

// newTarCommand returns the command that tarFloor describes.
func newTarCommand(ctx context.Context, dir, archive string) *exec.Cmd {
	return newCommand(ctx, "sh", "-c", `tar -C "$1" -cf "$2" . && sync "$2"`, "sh", dir, archive)
}

// checkExport returns an error if an archive is too small to contain the build.
func (b *build) checkExport(archive string) error {
	if info, err := os.Stat(archive); err != nil || info.Size() < b.size {
		return errors.Join(fmt.Errorf("the export %s lacks data", filepath.Base(archive)), err)
	}
	return nil
}

// timeCommand flushes the disk, and then returns the milliseconds that a command takes.
func (c *realCluster) timeCommand(cmd *exec.Cmd) (float64, error) {
	return c.timeAfterFlush(func() error {
		_, err := runCommand(cmd, nil)
		return err
	})
}
