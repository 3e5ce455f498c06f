package bench

import (
	"context"
	"slices"
	"time"

	"github.com/selfware/selfware/gossip"
)

// Memory is measured several times: only what is permanently used counts.
const (
	settle       = 5 * time.Second
	polls        = 10
	pollInterval = 300 * time.Millisecond
	manyChild    = 600
	perMachine   = manyChild / size
)

// rowMemory is row (f).
func (l *lab) rowMemory(ctx context.Context) error {
	if err := l.fewChildren(ctx); err != nil {
		return err
	}
	if err := l.perChild(ctx, "f", size, 10*manyChild, 16, "the same for each of 2,000 (6,000 in the cluster)"); err != nil {
		return err
	}
	return l.perChild(ctx, "f", 1, fullNode, 16, "the same for each of 5,000 on a single node")
}

// fewChildren measures nodes that have just started: idle, and then with some children.
func (l *lab) fewChildren(ctx context.Context) error {
	if err := l.fresh(ctx, gossip.LAN); err != nil {
		return err
	}
	bare, err := startBareSupervisor(l.self, superConfig{Argv: l.argv, Prefix: "bare"})
	if err != nil {
		return err
	}
	defer bare.kill()
	if err := pause(ctx, settle); err != nil {
		return err
	}
	before, bareBefore, alone, err := l.look(ctx, bare)
	if err != nil {
		return err
	}
	if _, _, err := l.startAll(ctx, bare, "bare", perMachine); err != nil {
		return err
	}
	if _, _, err := l.apply(ctx, "many", manyChild); err != nil {
		return err
	}
	if _, err := l.mine.running(ctx, "many"); err != nil {
		return err
	}
	if err := pause(ctx, settle); err != nil {
		return err
	}
	after, _, busy, err := l.look(ctx, bare)
	if err != nil {
		return err
	}
	l.reportIdle("anonymous memory of an idle node, all its processes, three nodes", before, bareBefore, goal{stat: byMax, most: 30})
	each := growth(before, after, perMachine)
	l.report(Result{
		Row: "f", What: "memory of its own that a node needs for each of its 200 children (600 in the cluster)", Unit: "KiB",
		Floor: "a bare supervisor with 200 children",
		Bare:  summarize([]float64{(slices.Min(busy) - slices.Min(alone)) / perMachine}), Ours: summarize(each), goal: goal{stat: byMedian, most: 16},
	})
	return nil
}

func (l *lab) reportIdle(what string, idle, bareIdle [][]float64, want goal) {
	var mib, bareMiB []float64
	for i := range idle {
		for k := range idle[i] {
			mib, bareMiB = append(mib, idle[i][k]/1024), append(bareMiB, bareIdle[i][k]/1024)
		}
	}
	l.report(Result{
		Row: "f", What: what, Unit: "MiB", Floor: "bare raft, memberlist and bolt in one process",
		Bare: summarize(bareMiB), Ours: summarize(mib), goal: want,
	})
}

// look measures the memory of all nodes, all bare nodes and a bare supervisor, several times:
// by process, then by time.
func (l *lab) look(ctx context.Context, bare *bareSupervisor) (mine, base [][]float64, super []float64, err error) {
	mine, base = make([][]float64, size), make([][]float64, size)
	for range polls {
		for i := range size {
			a, err := l.mine.nodes[i].memory()
			if err != nil {
				return nil, nil, nil, err
			}
			b, err := memory(l.base.nodes[i].pid())
			if err != nil {
				return nil, nil, nil, err
			}
			mine[i], base[i] = append(mine[i], a), append(base[i], b)
		}
		v, err := memory(bare.pid())
		if err != nil {
			return nil, nil, nil, err
		}
		super = append(super, v)
		if err := pause(ctx, pollInterval); err != nil {
			return nil, nil, nil, err
		}
	}
	return mine, base, super, nil
}
