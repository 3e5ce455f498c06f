package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/node"
	"github.com/selfware/selfware/internal/storage/folder"
)

// Sample counts of rows (u), (v) and (w).
const (
	editCount     = 3
	deployCount   = 3
	failoverCount = 5
)

// withStores is withStoresOfProfile for the default profile.
func (l *lab) withStores(ctx context.Context, measure func(*realCluster) error) error {
	return l.withStoresOfProfile(ctx, gossip.DefaultProfile, measure)
}

// withStoresOfProfile starts a new cluster and calls measure. Afterwards it removes the cluster's folder, which may be large.
func (l *lab) withStoresOfProfile(ctx context.Context, profile gossip.Profile, measure func(*realCluster) error) error {
	return l.withEmptyCluster(profile, func(c *realCluster) error {
		err := c.growTo(ctx, clusterSize)
		if err == nil {
			err = measure(c)
		}
		c.stop()
		_ = folder.RemoveAll(c.dir) // a process may still be dying; lab.close removes the rest
		return err
	})
}

// flushDisk saves what has been written to the cluster's disk, so that a measurement does not pay for earlier writes.
func (c *realCluster) flushDisk() error {
	dir, err := os.Open(c.dir)
	if err != nil {
		return err
	}
	defer dir.Close()
	return unix.Syncfs(int(dir.Fd()))
}

// formatChild returns the entry of a tree file for a child that prefers a node. keys are further keys of the child.
func formatChild(treeName, id string, argv []string, preferred *realNode, keys ...string) string {
	var words []string
	for _, word := range append(slices.Clip(argv), treeName+"/"+id) {
		words = append(words, fmt.Sprintf("%q", word))
	}
	keys = append([]string{"id: " + id, "min_uptime: 0s", "run: [" + strings.Join(words, ", ") + "]", "nodes: [" + preferred.name + "]"}, keys...)
	return "  - {" + strings.Join(keys, ", ") + "}\n"
}

// filesKey returns the key with which a child gets a build.
func (b *build) filesKey() string { return fmt.Sprintf("files: %q", b.dir) }

// deployBuild applies a tree that has a child with the build on each node, through the node at addr. It returns when
// all these children have started, and gives their starts. started is as for runCommand.
func (l *lab) deployBuild(ctx context.Context, c *realCluster, addr, treeName string, b *build, started func(pid int)) (map[string]childStart, error) {
	keys, err := l.prepareDeploy(b)
	if err != nil {
		return nil, err
	}
	text := "name: " + treeName + "\nupdate: none\nchildren:\n"
	var paths []string
	for _, m := range c.nodes {
		text += formatChild(treeName, m.name, l.argv, m, keys)
		paths = append(paths, treeName+"/"+m.name)
	}
	w := l.childStarts.expectStarts(paths...)
	if err := c.applyFile(ctx, addr, text, started); err != nil {
		return nil, err
	}
	return w.wait(ctx, readyTimeout)
}

// rowChangedLine is row (u): the bytes that an update needs if one line has changed.
// They include the ten requests of an apply, four of which carry the tree file. It fetches one plan before the upload,
// so that a refused apply uploads nothing, and one afterwards, to describe its effects.
func (l *lab) rowChangedLine(ctx context.Context) error {
	return l.withStores(ctx, func(c *realCluster) error {
		peer, err := l.startRsyncDaemon(ctx, c)
		if err != nil {
			return err
		}
		defer peer.stop()
		b, err := l.writeMixedBuild(filepath.Join(c.dir, "mixed"))
		if err != nil {
			return err
		}
		return l.measureEdits(ctx, c, peer, b, "u", fmt.Sprintf("one changed line in %s of files", b.describe()))
	})
}

// measureEdits deploys a build, and then counts the bytes of several updates. peer may be nil.
func (l *lab) measureEdits(ctx context.Context, c *realCluster, peer *rsyncDaemon, b *build, rowID, what string) error {
	name := filepath.Base(b.dir)
	var mine, floor []float64
	for range 1 + editCount {
		bytes, err := countBytes(node.Socket(c.nodes[0].dir), func(addr string) error {
			_, err := l.deployBuild(ctx, c, addr, name, b, nil)
			return err
		})
		if err != nil {
			return err
		}
		mine = append(mine, float64(bytes)/1000)
		if peer != nil {
			bytes, err = countBytes(peer.addr(), func(addr string) error { return peer.copyBuild(ctx, b, addr, name, "-az") })
			floor = append(floor, float64(bytes)/1000)
		}
		if err := errors.Join(err, b.changeOneLine()); err != nil {
			return err
		}
	}
	// The first samples are those of the first deploy.
	r := Result{Row: rowID, What: what + ": traffic of apply", Unit: "kB", Ours: summarize(mine[1:]), goal: goal{stat: byMedian, maxRatio: 3}}
	if peer != nil {
		r.Floor, r.Bare = "rsync -az to a daemon", summarize(floor[1:])
	}
	l.addResult(r)
	return nil
}

// rowFirstDeploy is row (v): the time to deploy files that no node has.
// The scan, the upload to the leader and the fetches of the other nodes run one after another. Most of the processor time
// goes to creating and writing files, then to compression, sockets and hashing.
func (l *lab) rowFirstDeploy(ctx context.Context) error {
	return l.withStores(ctx, func(c *realCluster) error {
		peer, err := l.startRsyncDaemon(ctx, c)
		if err != nil {
			return err
		}
		defer peer.stop()
		b, err := l.writeMixedBuild(filepath.Join(c.dir, "build"))
		if err != nil {
			return err
		}
		var mine, plain, synced []float64
		for turn := range deployCount {
			took, err := l.timeFirstDeploy(ctx, c, turn, b)
			if err != nil {
				return err
			}
			mine = append(mine, took)
			if peer == nil {
				continue
			}
			tookPlain, err1 := timeRsyncToAll(ctx, c, peer, b, fmt.Sprint("plain", turn), "-a")
			tookSynced, err2 := timeRsyncToAll(ctx, c, peer, b, fmt.Sprint("synced", turn), "-a", "--fsync")
			if err := errors.Join(err1, err2); err != nil {
				return err
			}
			plain, synced = append(plain, tookPlain), append(synced, tookSynced)
		}
		r := Result{Row: "v", What: "first apply of " + b.describe() + " → main() on three nodes", Unit: "ms", Ours: summarize(mine)}
		if peer != nil {
			r.Floor, r.Bare = "rsync -a to a daemon three times in turn, in clear and without a sync", summarize(plain)
			r.Others = []Other{{"rsync -a --fsync", summarize(synced)}}
		}
		l.addResult(r)
		return nil
	})
}

// timeFirstDeploy returns the milliseconds that the deploy of a new tree takes. Trees share no blocks, so everything is
// sent. Each turn uses the API of another node.
func (l *lab) timeFirstDeploy(ctx context.Context, c *realCluster, turn int, b *build) (float64, error) {
	if err := c.flushDisk(); err != nil {
		return 0, err
	}
	began := monotonicNow()
	starts, err := l.deployBuild(ctx, c, c.nodes[turn%clusterSize].dir, fmt.Sprint("first", turn), b, nil)
	return toMillis(latestStartTime(starts) - began), err
}

// timeRsyncToAll returns the milliseconds in which rsync makes a new copy of a build for each node.
func timeRsyncToAll(ctx context.Context, c *realCluster, peer *rsyncDaemon, b *build, name string, flags ...string) (float64, error) {
	if err := c.flushDisk(); err != nil {
		return 0, err
	}
	began := monotonicNow()
	for _, m := range c.nodes {
		if err := peer.copyBuild(ctx, b, peer.addr(), name+"-"+m.name, flags...); err != nil {
			return 0, err
		}
	}
	return toMillis(monotonicNow() - began), nil
}

// rowPrefetched is row (w): the failover of a shipped program, beside the same program when it is installed.
func (l *lab) rowPrefetched(ctx context.Context) error {
	return l.withStores(ctx, func(c *realCluster) error {
		b, err := l.writeMixedBuild(filepath.Join(c.dir, "build"))
		if err != nil {
			return err
		}
		if err := b.addProgram("child", l.argv[0]); err != nil {
			return err
		}
		var shipped, installed []float64
		for range failoverCount {
			tookShipped, tookInstalled, err := l.timeShippedFailover(ctx, c, b)
			if err != nil {
				return err
			}
			shipped, installed = append(shipped, tookShipped), append(installed, tookInstalled)
		}
		l.addResult(Result{
			Row: "w", What: fmt.Sprintf("kill -9 of a follower → its child with %s of files elsewhere", b.describe()), Unit: "ms",
			Floor: "the same program, installed, in the same fault", Bare: summarize(installed), Ours: summarize(shipped), goal: goal{stat: byMedian, maxExcess: 30},
		})
		return nil
	})
}

// timeShippedFailover kills a follower that runs a shipped and an installed child. It returns the milliseconds until each
// runs elsewhere, and brings the node back.
func (l *lab) timeShippedFailover(ctx context.Context, c *realCluster, b *build) (shipped, installed float64, err error) {
	const name = "failover"
	s, err := c.waitUntilHealthy(ctx)
	if err != nil {
		return 0, 0, err
	}
	_, m := c.leaderAndFollower(s)
	text := "name: " + name + "\nchildren:\n" + formatChild(name, "installed", l.argv, m) +
		formatChild(name, "shipped", append([]string{"./child"}, l.argv[1:]...), m, b.filesKey())
	if err := c.applyFile(ctx, m.dir, text, nil); err != nil {
		return 0, 0, err
	}
	where, err := c.waitUntilRunning(ctx, name)
	if err != nil {
		return 0, 0, err
	}
	if len(where[m.name]) != 2 {
		return 0, 0, fmt.Errorf("cannot lose node %s: the children run elsewhere: %v", m.name, where)
	}
	v, w := victim{proc: m.proc}, l.childStarts.expectStarts(where[m.name]...)
	began := monotonicNow()
	if err := v.injectFault(faultKill); err != nil {
		return 0, 0, err
	}
	starts, err := w.wait(ctx, readyTimeout)
	if err := errors.Join(err, v.undoFault(faultKill, func() error { return c.startNode(m) })); err != nil {
		return 0, 0, err
	}
	return toMillis(starts[name+"/shipped"].at - began), toMillis(starts[name+"/installed"].at - began), c.deleteTree(ctx, name)
}
