package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/api/apitype"
)

const (
	// databaseScale is the scale of pgbench that makes a database of about 200 MB.
	databaseScale     = 12
	databaseMoveCount = 5
	databaseTree      = "database"
)

// databaseTreeFile has a server whose first start creates its database. The hook gets the command for that as its
// arguments.
const databaseTreeFile = `name: %s
children:
  - id: postgres
    run: %s
    before_start: %s
    dir: /
    volumes: [data]
    ports: {sql: {at: '%s:%d', publish: %d}}
    probe: {notify: true}
    stop_signal: INT
    grace: 1m
`

// hasDiskForVolumes reports whether the temporary folder is on a disk with that many free bytes. If not, it says why.
func (l *lab) hasDiskForVolumes(bytes int64) (bool, error) {
	var disk unix.Statfs_t
	if err := unix.Statfs(l.dir, &disk); err != nil {
		return false, err
	}
	// A store leaves 5 % of the disk free, and at least 1 GiB.
	needed := bytes + max(int64(disk.Blocks)*int64(disk.Bsize)/20, 1<<30)
	if disk.Type == unix.TMPFS_MAGIC || int64(disk.Bavail)*int64(disk.Bsize) < needed {
		l.logProgress("  not measured: set TMPDIR to a folder on a disk with %d MB of free space", needed/megabyte)
		return false, nil
	}
	return true, nil
}

// copyNewerFiles copies the files of a folder that its copy lacks or has in an older version, and saves them to the disk.
func copyNewerFiles(ctx context.Context, from, to string) error {
	_, err := runCommand(newCommand(ctx, "sh", "-c", `cp -auT "$1" "$2" && sync -f "$2"`, "sh", from, to), nil)
	return err
}

// volumeOf returns the volume of the child with the given path.
func (c *realCluster) volumeOf(ctx context.Context, path string) (v apitype.Volume, err error) {
	err = retryUntilReady(ctx, func() error {
		all, err := c.nodes[0].client.Volumes(ctx)
		i := slices.IndexFunc(all, func(v apitype.Volume) bool { return v.User == path && v.Status == "ready" && v.Path != "" })
		if i < 0 {
			return errors.Join(fmt.Errorf("the volume of %s is not ready", path), err)
		}
		v = all[i]
		return nil
	})
	return v, err
}

// startChildWithVolume applies a tree whose only child runs on the first node, and returns that child's volume. keys are further
// keys of the child.
func (l *lab) startChildWithVolume(ctx context.Context, c *realCluster, tree string, keys ...string) (apitype.Volume, error) {
	child := formatChild(tree, "child", l.argv, c.nodes[0], append(keys, "volumes: [data]")...)
	if err := c.applyAndWait(ctx, tree, "name: "+tree+"\nchildren:\n"+child); err != nil {
		return apitype.Volume{}, err
	}
	return c.volumeOf(ctx, tree+"/child")
}

// moveToNextNode runs `selfware-node move` for a child with a volume. started is as for runCommand.
func (c *realCluster) moveToNextNode(ctx context.Context, path string, started func(pid int)) error {
	before, err := c.volumeOf(ctx, path)
	if err != nil {
		return err
	}
	to := c.nodes[(slices.Index(c.nodes, c.nodeByName(before.Node))+1)%len(c.nodes)]
	if _, err := runCommand(c.newClientCommand(ctx, c.nodes[0].dir, "move", path, "--to", to.name), started); err != nil {
		return err
	}
	after, err := c.volumeOf(ctx, path)
	if err == nil && after.Node != to.name {
		return fmt.Errorf("the volume of %s is on %s after a move to %s", path, after.Node, to.name)
	}
	return err
}

// rowDatabaseMove is row (x): the downtime of PostgreSQL when it moves with its volume.
func (l *lab) rowDatabaseMove(ctx context.Context) error {
	fits, err := l.hasDiskForVolumes((3 + databaseMoveCount) * 500 * megabyte) // a node keeps its old copies for a day
	if !fits {
		return err
	}
	return l.withStores(ctx, func(c *realCluster) error {
		p, err := l.findPostgres(filepath.Join(c.dir, "postgres"))
		if p == nil || err != nil {
			return err
		}
		bare, err := p.startBare(ctx, c.spareIP())
		if err != nil {
			return err
		}
		defer bare.stop()
		if err := c.applyAndWait(ctx, databaseTree, p.treeFile(c)); err != nil {
			return err
		}
		err = l.measureDatabaseMoves(ctx, c, bare)
		// A server that is killed leaves its shared memory behind.
		return errors.Join(err, c.deleteTree(ctx, databaseTree))
	})
}

func (p *postgres) treeFile(c *realCluster) string {
	const data = "$(VOLUME_DATA)"
	// A list of strings always encodes, and JSON is YAML.
	run, _ := json.Marshal(p.serverArgv(data, "127.0.0.1", "$(PORT)"))
	create, _ := json.Marshal(append([]string{"/bin/sh", "-c", `test -f "$VOLUME_DATA/PG_VERSION" || exec "$@"`, "sh"}, p.initArgv(data)...))
	text := fmt.Sprintf(databaseTreeFile, databaseTree, run, create, c.spareIP(), servicePort-1, servicePort)
	if p.account != nil {
		text += "    user: " + postgresRole + "\n"
	}
	return text
}

// measureDatabaseMoves fills both servers. Then it moves one, in turns with doing the same by hand for the other: it stops
// the server, brings a copy of its data up to date, and starts it again.
func (l *lab) measureDatabaseMoves(ctx context.Context, c *realCluster, bare *barePostgres) error {
	addr, scale := c.nodes[0].publishedAddr(), l.scaleSize(databaseScale, 1)
	if err := errors.Join(bare.fill(ctx, addr, scale), bare.fill(ctx, bare.addr(), scale)); err != nil {
		return err
	}
	copyData := func() error {
		return copyNewerFiles(ctx, filepath.Join(bare.dir, "data"), filepath.Join(c.dir, "copy"))
	}
	bare.stop()
	if err := errors.Join(copyData(), bare.start(ctx)); err != nil {
		return err
	}
	writer := &postgresWriter{addr: addr, password: bare.password, scale: scale}
	bareWriter := &postgresWriter{addr: bare.addr(), password: bare.password, scale: scale}
	var mine, floor []float64
	for range databaseMoveCount {
		moved, err := writer.measureDowntime(ctx, func() error { return c.moveToNextNode(ctx, databaseTree+"/postgres", nil) })
		if err != nil {
			return err
		}
		restarted, err := bareWriter.measureDowntime(ctx, func() error {
			bare.stop()
			return errors.Join(copyData(), bare.start(ctx))
		})
		if err != nil {
			return err
		}
		mine, floor = append(mine, moved), append(floor, restarted)
	}
	size, err1 := bare.queryNumber(ctx, addr, "select pg_database_size(current_database())")
	stored, err2 := bare.queryNumber(ctx, addr, "select sum(abalance) from pgbench_accounts")
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	l.addResult(Result{
		Row: "x", What: fmt.Sprintf("move of PostgreSQL with %.0f MB: pause of a writing client", size/megabyte),
		Unit: "ms", Floor: "stop PostgreSQL, cp and sync its changed files, and start it", Bare: summarize(floor), Ours: summarize(mine),
		goal: goal{stat: byMedian, maxRatio: nearFloor},
	})
	l.reportMustBeZero("x", "the same: confirmed writes that are lost", max(0, float64(writer.acknowledged)-stored))
	return nil
}
