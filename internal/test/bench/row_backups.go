package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/api/apitype"
)

// Sample counts and sizes of rows (x2), (x3) and (x4) at full size.
const (
	backupCount    = 3
	restoreCount   = 3
	unchangedFiles = 100_000
	// firstBackups is how many backups are not measured, because each of them creates a folder on the other node.
	firstBackups = 2
)

const (
	// backupKey has a long max_pause, so that a slow machine gives a figure instead of an error.
	backupKey    = "backup: {schedule: manual, max_pause: 1m}"
	databasePath = databaseTree + "/postgres"
)

// canMeasureBackups reports whether the nodes can freeze their children and have room for their data. If not, it says why.
func (l *lab) canMeasureBackups(bytes int64) (bool, error) {
	if os.Geteuid() != 0 {
		l.logProgress("  not measured: the nodes need root for the cgroups with which they freeze a child")
		return false, nil
	}
	return l.hasDiskForVolumes(bytes)
}

// waitForBackups waits until a child has a copy on another node and no run under way. The cluster starts a run by itself if
// the copy is on the home of the volume, or has been restored.
func (c *realCluster) waitForBackups(ctx context.Context, path string) error {
	v, err := c.volumeOf(ctx, path)
	if err != nil {
		return err
	}
	return retryUntilReady(ctx, func() error {
		list, err := c.nodes[0].client.Backups(ctx, v.Name, true)
		switch {
		case err != nil || len(list.Jobs) == 0 || len(list.Jobs[0].Runs) == 0:
			return errors.Join(fmt.Errorf("%s has no backups", path), err)
		case list.Jobs[0].Runs[0].Ended.IsZero() || len(list.Backups) == 0 || list.Backups[len(list.Backups)-1].Node == v.Node:
			return fmt.Errorf("%s has no finished backup on another node: %s", path, list.Jobs[0].Runs[0].Reason)
		}
		return nil
	})
}

// backUp runs `selfware-node run-job` for the backup of a child.
func (c *realCluster) backUp(ctx context.Context, path string) error {
	_, err := runCommand(c.newClientCommand(ctx, c.nodes[0].dir, "run-job", path+"/backup"), nil)
	return err
}

// withBackedUpDatabase starts a cluster with the database of row (x), backs it up, and calls measure.
func (l *lab) withBackedUpDatabase(ctx context.Context, measure func(*realCluster, *postgres, *postgresWriter) error) error {
	fits, err := l.canMeasureBackups(3 * (2 + backupCount + restoreCount/2) * 500 * megabyte) // nodes keep replaced data and restored backups for a day
	if !fits {
		return err
	}
	return l.withStores(ctx, func(c *realCluster) (err error) {
		p, err := l.findPostgres(filepath.Join(c.dir, "postgres"))
		if p == nil || err != nil {
			return err
		}
		p.settings = []string{"-c", "dynamic_shared_memory_type=mmap"} // so a server that is killed leaves nothing in /dev/shm
		const restartAtOnce = "restart_policy: {max_restarts: 10000, max_seconds: 1, backoff: {fixed: 0s}}\n"
		if err := c.applyAndWait(ctx, databaseTree, p.treeFile(c)+"    "+backupKey+"\n"+restartAtOnce); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, c.deleteTree(ctx, databaseTree)) }() // so the server frees its shared memory
		writer := &postgresWriter{addr: c.nodes[0].publishedAddr(), password: p.password, scale: l.scaleSize(databaseScale, 1)}
		if err := p.fill(ctx, writer.addr, writer.scale); err != nil {
			return err
		}
		if err := c.backUp(ctx, databasePath); err != nil {
			return err
		}
		return measure(c, p, writer)
	})
}

// measureQuietly waits until no backup is under way and the disk is flushed. Then it returns the longest pause of a writer
// during a disruption.
func (c *realCluster) measureQuietly(ctx context.Context, w *postgresWriter, disrupt func() error) (float64, error) {
	if err := errors.Join(c.waitForBackups(ctx, databasePath), c.flushDisk()); err != nil {
		return 0, err
	}
	return w.measureDowntime(ctx, disrupt)
}

// rowBackupPause is row (x2): the pause of PostgreSQL during a backup, beside its downtime during a move.
func (l *lab) rowBackupPause(ctx context.Context) error {
	return l.withBackedUpDatabase(ctx, func(c *realCluster, p *postgres, writer *postgresWriter) error {
		var mine, floor []float64
		for range backupCount {
			paused, err := c.measureQuietly(ctx, writer, func() error { return c.backUp(ctx, databasePath) })
			if err != nil {
				return err
			}
			moved, err := c.measureQuietly(ctx, writer, func() error { return c.moveToNextNode(ctx, databasePath, nil) })
			if err != nil {
				return err
			}
			mine, floor = append(mine, paused), append(floor, moved)
		}
		size, err := p.queryNumber(ctx, writer.addr, "select pg_database_size(current_database())")
		if err != nil {
			return err
		}
		l.addResult(Result{
			Row: "x2", What: fmt.Sprintf("backup of PostgreSQL with %.0f MB: pause of a writing client", size/megabyte), Unit: "ms",
			Floor: "the same client during a move of the same database", Bare: summarize(floor), Ours: summarize(mine), goal: goal{stat: byMedian, maxRatio: 1},
		})
		return nil
	})
}

// rowUnchangedBackup is row (x3): the time of a backup of many files, none of which has changed.
func (l *lab) rowUnchangedBackup(ctx context.Context) error {
	fits, err := l.canMeasureBackups(2000 * megabyte)
	if !fits {
		return err
	}
	return l.withStores(ctx, func(c *realCluster) error {
		peer, err := l.startRsyncDaemon(ctx, c)
		if err != nil {
			return err
		}
		defer peer.stop()
		v, err := l.startChildWithVolume(ctx, c, "unchanged", backupKey)
		if err != nil {
			return err
		}
		b, err := writeManyFiles(v.Path, l.scaleSize(unchangedFiles, 1))
		if err != nil {
			return err
		}
		return l.measureUnchangedBackups(ctx, c, peer, b, v.User)
	})
}

// measureUnchangedBackups backs up the child whose volume is b, and copies b with rsync, in turns. peer may be nil.
func (l *lab) measureUnchangedBackups(ctx context.Context, c *realCluster, peer *rsyncDaemon, b *build, path string) error {
	var mine, floor []float64
	for range firstBackups + backupCount {
		took, err := c.timeAfterFlush(func() error { return c.backUp(ctx, path) })
		if err != nil {
			return err
		}
		mine, err = append(mine, took), c.waitForBackups(ctx, path)
		if err == nil && peer != nil {
			took, err = c.timeAfterFlush(func() error { return peer.copyBuild(ctx, b, peer.addr(), "unchanged", "-a") })
			floor = append(floor, took)
		}
		if err != nil {
			return err
		}
	}
	const cause = "A backup scans the files three times, which takes most of its processor time."
	r := Result{
		Row: "x3", What: fmt.Sprintf("backup of %d unchanged files with %s", len(b.textFiles), b.describe()), Unit: "ms",
		Ours: summarize(mine[firstBackups:]), goal: goal{stat: byMedian, maxRatio: 2, cause: cause},
	}
	if peer != nil {
		r.Floor, r.Bare = "rsync -a to a daemon that has the same files", summarize(floor[firstBackups:])
	}
	l.addResult(r)
	return nil
}

// timeAfterFlush flushes the disk, and then returns the milliseconds that a function takes.
func (c *realCluster) timeAfterFlush(run func() error) (float64, error) {
	if err := c.flushDisk(); err != nil {
		return 0, err
	}
	began := monotonicNow()
	err := run()
	return toMillis(monotonicNow() - began), err
}

// rowRestore is row (x4): the time from `volumes restore` after a lost home until PostgreSQL answers, beside a copy of
// its data and its start after a crash.
func (l *lab) rowRestore(ctx context.Context) error {
	return l.withBackedUpDatabase(ctx, func(c *realCluster, p *postgres, writer *postgresWriter) error {
		var mine, floor []float64
		for range restoreCount {
			restored, err := c.timeRestore(ctx, p, writer)
			if err != nil {
				return err
			}
			restarted, err := c.timeStartAfterCrash(ctx, p, writer)
			if err != nil {
				return err
			}
			copied, err := c.timeCopyOfDatabase(ctx)
			if err != nil {
				return err
			}
			mine, floor = append(mine, restored), append(floor, copied+restarted)
		}
		l.addResult(Result{
			Row: "x4", What: "volumes restore after a lost home → PostgreSQL answers", Unit: "ms", Floor: "cp and sync of the volume, plus kill -9 of the server → it answers",
			Bare: summarize(floor), Ours: summarize(mine), goal: goal{stat: byMedian, maxRatio: nearFloor},
		})
		return nil
	})
}

// timeRestore backs up the database under a writer, kills its home, and returns the milliseconds that a restore takes. It
// brings the node back afterwards.
func (c *realCluster) timeRestore(ctx context.Context, p *postgres, writer *postgresWriter) (float64, error) {
	if _, err := c.measureQuietly(ctx, writer, func() error { return c.backUp(ctx, databasePath) }); err != nil {
		return 0, err
	}
	v, err := c.volumeOf(ctx, databasePath)
	if err != nil {
		return 0, err
	}
	if _, err := prepareCrash(v.Path); err != nil {
		return 0, err
	}
	home := c.nodeByName(v.Node)
	asked := c.nodes[(slices.Index(c.nodes, home)+1)%len(c.nodes)]
	home.proc.kill()
	err = retryUntilReady(ctx, func() error {
		s, err := asked.client.Status(ctx)
		if !slices.ContainsFunc(s.Nodes, func(n apitype.NodeStatus) bool { return n.Name == home.name && n.Status == "lost" }) {
			return errors.Join(fmt.Errorf("node %s is not lost", home.name), err)
		}
		return nil
	})
	var took float64
	if err == nil {
		took, err = c.timeUntilAnswer(ctx, p, asked, func() error {
			_, err := runCommand(c.newClientCommand(ctx, asked.dir, "volumes", "restore", v.Name, "--yes"), nil)
			return err
		})
	}
	if err := errors.Join(err, c.startNode(home)); err != nil {
		return 0, err
	}
	_, err = c.waitUntilHealthy(ctx)
	return took, err
}

// timeStartAfterCrash lets the writer write, kills the server, and returns the milliseconds until it answers again.
func (c *realCluster) timeStartAfterCrash(ctx context.Context, p *postgres, writer *postgresWriter) (float64, error) {
	if _, err := c.measureQuietly(ctx, writer, func() error { return nil }); err != nil {
		return 0, err
	}
	v, err := c.volumeOf(ctx, databasePath)
	if err != nil {
		return 0, err
	}
	pid, err := prepareCrash(v.Path)
	if err != nil {
		return 0, err
	}
	return c.timeUntilAnswer(ctx, p, c.nodes[0], func() error { return unix.Kill(pid, unix.SIGKILL) })
}

// timeCopyOfDatabase returns the milliseconds that a plain copy of the database's volume takes. No client may be writing.
func (c *realCluster) timeCopyOfDatabase(ctx context.Context) (float64, error) {
	v, err := c.volumeOf(ctx, databasePath)
	if err != nil {
		return 0, err
	}
	dir := filepath.Join(c.dir, "copy")
	took, err := c.timeAfterFlush(func() error { return copyNewerFiles(ctx, v.Path, dir) })
	return took, errors.Join(err, os.RemoveAll(dir))
}

// timeUntilAnswer returns the milliseconds from the call of a function until the database answers through a node.
func (c *realCluster) timeUntilAnswer(ctx context.Context, p *postgres, through *realNode, run func() error) (float64, error) {
	return c.timeAfterFlush(func() error {
		if err := run(); err != nil {
			return err
		}
		return p.waitForAnswer(ctx, through.publishedAddr())
	})
}
