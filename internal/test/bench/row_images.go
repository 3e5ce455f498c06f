package bench

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"
)

// Sample counts of row (z1) at full size.
const (
	imageRestartCount = 50
	dockerRunCount    = 10
)

// imageRestartPause lets a node remove the previous container before the next measurement begins.
const imageRestartPause = 100 * time.Millisecond

// rowImageRestart is row (z1): the restart of an image, beside the container runtime alone and beside Docker.
func (l *lab) rowImageRestart(ctx context.Context) error {
	return l.withImages(ctx, func(c *realCluster) error {
		b := newBuild(filepath.Join(c.dir, "image"))
		if err := l.makeImage(b); err != nil {
			return err
		}
		path, err := l.startImageOnFollower(ctx, c, b)
		if err != nil {
			return err
		}
		bare, err := l.newBareRuntime(c, b)
		if err != nil {
			return err
		}
		mine, floor, err := l.timeImageRestarts(ctx, path, bare)
		if err := errors.Join(err, bare.close(), c.deleteTree(ctx, filepath.Dir(path))); err != nil {
			return err
		}
		l.addResult(Result{
			Row: "z1", What: "crash → main(), image on a follower", Unit: "ms", Ours: summarize(mine), goal: goal{stat: byMedian, maxRatio: 1.2},
			Floor: "kill, wait, and " + filepath.Base(bare.program) + " run --detach of a prepared bundle", Bare: summarize(floor),
		})
		docker, err := l.timeDockerRuns(ctx, b, l.scaleSize(dockerRunCount, 1))
		if len(docker) > 0 {
			l.addResult(Result{
				Row: "z1", What: "the same, beside Docker", Unit: "ms", Ours: summarize(mine), goal: goal{stat: byMedian, maxRatio: 0.25},
				Floor: "docker run --detach of the same image → main()", Bare: summarize(docker),
			})
		}
		return err
	})
}

// startImageOnFollower starts a child that restarts immediately and without limit, and returns its path.
func (l *lab) startImageOnFollower(ctx context.Context, c *realCluster, b *build) (path string, err error) {
	const name, id = "image", "c0"
	s, err := c.waitUntilHealthy(ctx)
	if err != nil {
		return "", err
	}
	leader, follower := c.leaderAndFollower(s)
	keys, err := l.prepareDeploy(b)
	if err != nil {
		return "", err
	}
	text, _ := buildTreeFile(name, nil, 0, "")
	w := l.childStarts.expectStarts(name + "/" + id)
	if err := c.applyFile(ctx, leader.dir, text+formatChild(name, id, l.argv, follower, keys), nil); err != nil {
		return "", err
	}
	_, err = w.wait(ctx, readyTimeout)
	return name + "/" + id, err
}

// timeImageRestarts restarts a node's child and the bare runtime's child in turns.
func (l *lab) timeImageRestarts(ctx context.Context, path string, bare *bareRuntime) (mine, floor []float64, err error) {
	if _, err := bare.timeRestart(ctx); err != nil { // the first start
		return nil, nil, err
	}
	for range l.scaleSize(imageRestartCount, 1) {
		if err := sleepOrCancel(ctx, imageRestartPause); err != nil {
			return nil, nil, err
		}
		back, err := l.killAndWait(ctx, path)
		if err := errors.Join(err, sleepOrCancel(ctx, imageRestartPause)); err != nil {
			return nil, nil, err
		}
		took, err := bare.timeRestart(ctx)
		if err != nil {
			return nil, nil, err
		}
		mine, floor = append(mine, toMillis(back[0])), append(floor, took)
	}
	return mine, floor, nil
}

// rowChangedLayer is row (z2): the bytes that an update needs if one line in a large layer has changed.
func (l *lab) rowChangedLayer(ctx context.Context) error {
	return l.withImages(ctx, func(c *realCluster) error {
		peer, err := l.startRsyncDaemon(ctx, c)
		if err != nil {
			return err
		}
		defer peer.stop()
		b, err := l.writeMixedBuild(filepath.Join(c.dir, "layer"))
		if err != nil {
			return err
		}
		if err := l.makeImage(b); err != nil {
			return err
		}
		err = l.measureEdits(ctx, c, peer, b, "z2", fmt.Sprintf("one changed line in a layer of %s", b.describe()))
		return errors.Join(err, c.deleteTree(ctx, filepath.Base(b.dir)))
	})
}
