package bench

import (
	"context"
	"errors"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/process/keeper/leftover"
)

const (
	// bulkFiles files of bulkFileBytes are added to a mixed build, which makes 2 GB.
	bulkFiles     = 10
	bulkFileBytes = 190 * megabyte
	// bulkCopies is how often the data is on the disk: the build, three stores, and a volume on two nodes.
	bulkCopies = 6
	// peakInterval is how often memory is sampled.
	peakInterval = 50 * time.Millisecond
	peakGoalMiB  = 64
)

// rowBulk is row (y): memory and leases while much data is shipped and moved. The profile is lan, as in rowLoad.
func (l *lab) rowBulk(ctx context.Context) error {
	fits, err := l.hasDiskForVolumes(bulkCopies * (bulkFiles + 1) * int64(l.scaleSize(bulkFileBytes, 1)))
	if !fits {
		return err
	}
	return l.withStoresOfProfile(ctx, gossip.LAN, func(c *realCluster) error {
		b, err := l.writeBulkBuild(c, filepath.Join(c.dir, "build"))
		if err != nil {
			return err
		}
		text, _ := buildTreeFile("leased", l.argv, 2*clusterSize, "")
		if err := c.applyAndWait(ctx, "leased", text+"exclusive: true\n"); err != nil {
			return err
		}
		if err := sleepOrCancel(ctx, settleTime); err != nil {
			return err
		}
		idle := c.memoryOfNodesKiB() // no node has a store yet
		err = l.measurePeaks(c, idle, "apply of "+b.describe()+" to three nodes", func(started func(pid int)) error {
			_, err := l.deployBuild(ctx, c, c.nodes[0].dir, "bulk", b, started)
			return err
		})
		if err != nil {
			return err
		}
		if err := l.measureBulkMove(ctx, c, idle); err != nil {
			return err
		}
		return l.reportExpiredLeases("y", c)
	})
}

func (l *lab) writeBulkBuild(c *realCluster, dir string) (*build, error) {
	b, err := l.writeMixedBuild(dir)
	if err != nil {
		return nil, err
	}
	return b, errors.Join(b.addNoise("data", bulkFiles, l.scaleSize(bulkFileBytes, 1)), c.flushDisk())
}

// measureBulkMove fills the volume of a new child, and moves it.
func (l *lab) measureBulkMove(ctx context.Context, c *realCluster, idle []float64) error {
	v, err := l.startChildWithVolume(ctx, c, "moved")
	if err != nil {
		return err
	}
	b, err := l.writeBulkBuild(c, v.Path)
	if err != nil {
		return err
	}
	return l.measurePeaks(c, idle, "move of a volume with "+b.describe(), func(started func(pid int)) error {
		return c.moveToNextNode(ctx, v.User, started)
	})
}

// measurePeaks reports one sample for the peak memory of a command, and one for how far each node's memory rises above idle
// meanwhile. run must pass its argument to runCommand.
func (l *lab) measurePeaks(c *realCluster, idle []float64, what string, run func(started func(pid int)) error) error {
	var commandPID atomic.Int64
	var mu sync.Mutex
	var commandPeak float64
	growth := make([]float64, len(c.nodes))
	stop := callEvery(peakInterval, func() {
		nodes := c.memoryOfNodesKiB()
		command, _ := anonMemoryKiB(int(commandPID.Load())) // it may not be running
		mu.Lock()
		defer mu.Unlock()
		commandPeak = max(commandPeak, command/1024)
		for i := range nodes {
			growth[i] = max(growth[i], (nodes[i]-idle[i])/1024)
		}
	})
	err := run(func(pid int) { commandPID.Store(int64(pid)) })
	stop()
	if err != nil {
		return err
	}
	l.addResult(Result{
		Row: "y", What: what + ": peak memory", Unit: "MiB",
		Ours: summarize(append(growth, commandPeak)), goal: goal{stat: byMax, atMost: peakGoalMiB},
	})
	return nil
}

// memoryOfNodesKiB returns, for each node, the anonymous memory of its keeper and of all the keeper's descendants.
func (c *realCluster) memoryOfNodesKiB() (sums []float64) {
	children := childrenByParent()
	for _, m := range c.nodes {
		sums = append(sums, memoryOfFamilyKiB(m.proc.pid(), children))
	}
	return sums
}

func memoryOfFamilyKiB(pid int, children map[int][]int) float64 {
	sum, _ := anonMemoryKiB(pid) // it may have exited
	for _, child := range children[pid] {
		sum += memoryOfFamilyKiB(child, children)
	}
	return sum
}

// childrenByParent returns the pids of this machine's processes, by the pid of their parent.
func childrenByParent() map[int][]int {
	children := make(map[int][]int)
	pids, _ := leftover.AllPIDs()
	for _, pid := range pids {
		if stat, err := leftover.ReadStat(pid); err == nil {
			children[stat.Parent] = append(children[stat.Parent], pid)
		}
	}
	return children
}

// listFamily returns a pid, followed by the pids of its descendants. children is the result of childrenByParent.
func listFamily(pid int, children map[int][]int) []int {
	family := []int{pid}
	for i := 0; i < len(family); i++ {
		family = append(family, children[family[i]]...)
	}
	return family
}
