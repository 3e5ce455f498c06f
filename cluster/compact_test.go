package cluster

import (
	"fmt"
	"math"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster/raftstore"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/statetest"
	"github.com/selfware/selfware/tree"
)

// large is a tree of nearly the largest entry; no two are the same.
func large(i int) *tree.Spec { return treeOf(i, maxEntryBytes-2000) }

func treeOf(i, bytes int) *tree.Spec {
	spec := statetest.Shop("a")
	spec.Children[0].Program.Env = map[string]string{"BIG": fmt.Sprint(i, strings.Repeat("x", bytes))}
	return spec
}

// TestLogIsBoundedInBytes: however many large trees are applied, the log stays small enough to
// be read at a start. When entries are small again, the usual number is kept.
func TestLogIsBoundedInBytes(t *testing.T) {
	need.NotShort(t)
	const tail = 100
	inLab(t, func(l *lab) {
		l.config = func(c *Config) { c.SnapshotEvery = tail }
		n := l.leader()
		whole := func() int { return n.cfg.Store.Bytes(0, math.MaxUint64) }
		most, least := 0, uint64(tail)
		for i := range 60 {
			if _, err := apply(n, large(i), ""); err != nil {
				t.Fatal(err)
			}
			time.Sleep(compactEvery / 2)
			most, least = max(most, whole()), min(least, n.raft.ReloadableConfig().TrailingLogs)
		}
		if most < maxLogBytes || most > 2*maxLogBytes+5*maxEntryBytes { // five are applied before the next look
			t.Errorf("the log had up to %d MiB", most>>20)
		}
		if least < maxLogBytes/maxEntryBytes || least > 2*maxLogBytes/maxEntryBytes {
			t.Errorf("%d entries were kept for nodes that are away", least)
		}
		for i := range 4 * tail {
			if _, err := apply(n, statetest.Shop("a", fmt.Sprint("b", i)), ""); err != nil {
				t.Fatal(err)
			}
			time.Sleep(compactEvery / 20)
		}
		time.Sleep(2 * compactEvery)
		if kept := n.raft.ReloadableConfig().TrailingLogs; kept != tail || whole() > maxEntryBytes {
			t.Errorf("small entries again: %d are kept, and the log has %d KiB", kept, whole()>>10)
		}
	})
}

// TestSnapshotsStayRare: if the entries kept behind the snapshot nearly fill the limit by
// themselves, that does not cause one snapshot after the other.
func TestSnapshotsStayRare(t *testing.T) {
	need.NotShort(t)
	const tail = 100
	inLab(t, func(l *lab) {
		l.config = func(c *Config) { c.SnapshotEvery = tail }
		n, taken := l.leader(), atomic.Int32{}
		l.disks["n1"].OnWrite(func(what string) error {
			if what == "create" {
				taken.Add(1)
			}
			return nil
		})
		for i := range 4 * tail {
			if _, err := apply(n, treeOf(i, maxLogBytes/tail*9/10), ""); err != nil {
				t.Fatal(err)
			}
			time.Sleep(compactEvery / 2)
		}
		if got := taken.Load(); got < 3 || got > 8 { // by their number, and by their bytes
			t.Errorf("%d snapshots of %d entries", got, 4*tail)
		}
	})
}

// TestLargeEntriesComeInPortions: a voter that was away while large trees were applied gets
// them as entries, a few at a time. Small entries are sent in the usual number.
func TestLargeEntriesComeInPortions(t *testing.T) {
	need.NotShort(t)
	inLab(t, func(l *lab) {
		n := l.whole()
		l.ends["n3"]()
		const away = 12
		for i := range away {
			if _, err := apply(n, large(i), ""); err != nil {
				t.Fatal(err)
			}
		}
		for i := range 100 {
			if _, err := apply(n, statetest.Shop("a", fmt.Sprint("b", i)), ""); err != nil {
				t.Fatal(err)
			}
		}
		last, got, many := n.raft.LastIndex(), make(chan uint64, 1000), 0
		l.disks["n3"].OnStore(func(logs []*raft.Log) {
			bytes := 0
			for _, e := range logs {
				bytes += len(e.Data)
			}
			if bytes > maxRequestBytes+maxEntryBytes/2 {
				t.Errorf("%d MiB at once", bytes>>20)
			}
			many = max(many, len(logs))
			got <- logs[len(logs)-1].Index
		})
		l.join(l.node("n3"))
		for i := uint64(0); i < last; {
			i = <-got
		}
		synctest.Wait()
		if snaps, err := l.disks["n3"].Copy().Open(raftstore.Config{}); err != nil {
			t.Error(err)
		} else if metas, _ := snaps.Snapshots().List(); len(metas) > 0 {
			t.Error("it was sent a snapshot")
		}
		if many < 32 {
			t.Errorf("small entries came %d at a time", many)
		}
	})
}
