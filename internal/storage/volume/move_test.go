package volume

import (
	"errors"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/test/need"
	"github.com/selfware/selfware/internal/test/seed"
	"github.com/selfware/selfware/internal/wire/plan"
)

func TestMoveKeepsEveryKindOfEntry(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.writeVariety()
		if r := c.precopy(); r.Ready || r.Estimate <= 0 || r.Done != r.Total || r.Total == 0 {
			c.Fatalf("the report after the early passes is %+v", r)
		}
		c.must(c.check(c.a))
		c.write("late", []byte("written after the early passes"))
		c.finishMove()
		c.expectSparse("sparse")
	})
}

func TestMoveLeavesNoNewHoles(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		log := append([]byte("one record"), make([]byte, 8*folder.BlockSize)...)
		c.write("early", log)
		c.write("recycled", randomBytes(1, 8*folder.BlockSize))
		c.writeSparse(c.path("filled"), int64(len(log)))
		c.must(os.Chmod(c.path("early"), 0o400))
		c.precopy()
		for _, name := range []string{"recycled", "filled", "late"} {
			c.write(name, log)
		}
		c.finishMove()
		for _, name := range []string{"early", "recycled", "filled", "late"} {
			info, err := os.Stat(c.path(name))
			c.must(err)
			if used := statOf(info).Blocks * 512; used < info.Size() {
				c.Errorf("%s uses only %d bytes for a size of %d", name, used, info.Size())
			}
		}
	})
}

func TestMoveFollowsChangesOfKind(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		outside := c.TempDir()
		for i, name := range []string{"to-folder", "to-link", "folder/file", "short", "renamed", "replaced", "zeroed"} {
			c.write(name, randomBytes(uint64(i), 8*folder.BlockSize))
		}
		c.must(os.Symlink(outside, c.path("link")))
		c.precopy()
		for _, name := range []string{"to-folder", "to-link", "folder", "link"} {
			c.must(os.RemoveAll(c.path(name)))
		}
		for _, name := range []string{"to-folder/file", "folder", "link/file"} {
			c.write(name, []byte(name))
		}
		c.must(errors.Join(os.Truncate(c.path("zeroed"), 0), os.Truncate(c.path("zeroed"), 8*folder.BlockSize)))
		c.must(errors.Join(os.Symlink("short", c.path("to-link")), os.Truncate(c.path("short"), 100), os.Rename(c.path("renamed"), c.path("replaced"))))
		c.finishMove()
		c.expectSparse("zeroed")
		if names := listNames(outside); len(names) > 0 {
			c.Errorf("the move wrote %q through a link", names)
		}
	})
}

func TestMoveCopiesWritesThroughMmap(t *testing.T) { runCluster(t, (*testCluster).moveWhileMapped) }

func (c *testCluster) moveWhileMapped() {
	c.create(c.a)
	c.write("mapped", randomBytes(1, folder.BlockSize))
	f, err := os.OpenFile(c.path("mapped"), os.O_RDWR, 0)
	c.must(err)
	page, err := unix.Mmap(int(f.Fd()), 0, 4096, unix.PROT_WRITE|unix.PROT_READ, unix.MAP_SHARED)
	c.must(errors.Join(err, f.Close()))
	page[0]++ // only this first write changes the file's times
	letFilesSettle()
	c.precopy()
	page[0]++
	c.must(unix.Munmap(page))
	c.finishMove()
}

func TestOnlySettledFilesAreSkipped(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		for _, name := range []string{"settled", "open", "rewritten"} {
			c.write(name, []byte("before"))
		}
		writer, err := os.OpenFile(c.path("open"), os.O_WRONLY, 0)
		c.must(err)
		defer writer.Close()
		letFilesSettle()
		young := &scanner{live: true, settled: map[inode]settledFile{}, settleTime: time.Hour}
		first := &scanner{live: true, settled: map[inode]settledFile{}, settleTime: testSettleTime}
		_, errYoung := young.scan(c.Context(), c.home.data())
		_, err = first.scan(c.Context(), c.home.data())
		c.must(errors.Join(errYoung, err))
		if len(young.settled) != 0 {
			c.Errorf("%d young files count as settled", len(young.settled))
		}
		for _, f := range first.settled {
			f.entry.Blocks[0] = unknownHash // shows whether the next scan reads the file
		}
		info, err := os.Stat(c.path("rewritten"))
		c.write("rewritten", []byte("after!"))
		c.must(errors.Join(err, os.Chtimes(c.path("rewritten"), time.Time{}, info.ModTime())))
		second, err := (&scanner{earlier: first.settled}).scan(c.Context(), c.home.data())
		c.must(err)
		for _, e := range second.Entries[1:] {
			if skipped := e.Blocks[0] == unknownHash; skipped != (e.Path == "settled") {
				c.Errorf("%s: skipped is %t", e.Path, skipped)
			}
		}
	})
}

func TestReadySurvivesAPowerCut(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("counter", []byte("1"))
		c.precopy()
		c.write("counter", []byte("2"))
		want := describeTree(c.T, c.a.data())
		c.freeze()
		c.awaitSuccess()
		c.a.stop()
		c.b.cutPower()
		c.b.follow(c.b.plans[len(c.b.plans)-3]) // from when the move had no target
		c.b.follow(c.b.plans[len(c.b.plans)-2]) // from before the last pass
		c.publish(c.b)
		c.awaitSuccess()
		c.commit()
		c.expectFinding(c.check(c.b), Installing)
		c.publish(c.b)
		c.expectTree("P23: after a power cut", c.b.data(), want)
	})
}

func TestLastPassSealsAndThenWaitsForProcesses(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.precopy()
		c.a.set(func() { c.a.inUse = true })
		c.freeze()
		c.expectFinding(c.check(c.a), Sealed)
		c.pass(50 * time.Second)
		if r := c.report(); r.Ready || r.Failed != "" {
			c.Fatalf("while a process runs, the report is %+v", r)
		}
		c.write("last-words", []byte("written while stopping"))
		c.a.set(func() { c.a.inUse = false })
		c.finishMove()
	})
}

func TestSealLastsUntilTheMoveIsAborted(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		oldOrder := c.opened
		c.precopy()
		c.freeze()
		c.awaitSuccess()
		c.a.restart()
		c.expectFinding(c.check(c.a), Sealed)
		c.abort()
		c.must(c.check(c.a))
		c.expectFinding(c.a.place.Check(pgdata, c.volume.Generation, oldOrder, 0), Sealed)
		if r := c.b.m.Report(); !r.Empty {
			c.Errorf("after the abort, the target reports %+v", r)
		}
	})
}

func TestMoveFails(t *testing.T) {
	stall := func(c *testCluster) { c.budget.Store(0) }
	stop := func(c *testCluster) { c.a.stop() }
	for name, test := range map[string]struct {
		final bool
		fault func(c *testCluster)
		says  string
		after time.Duration
	}{
		"no program":       {false, func(c *testCluster) { c.b.set(func() { c.b.lacks = errors.New("no postgres") }) }, "no postgres", 0},
		"no space":         {false, func(c *testCluster) { c.b.set(func() { c.b.free = 1000 }) }, "not enough disk space", 0},
		"no inodes":        {false, func(c *testCluster) { c.b.set(func() { c.b.freeInodes = 0 }) }, "more inodes", 0},
		"missing source":   {false, func(c *testCluster) { c.must(os.RemoveAll(c.a.data())) }, "is missing", 0},
		"early stall":      {false, stall, "does not answer", 30 * time.Second},
		"early loss":       {false, stop, "connection refused", 30 * time.Second},
		"final stall":      {true, stall, "does not answer", 10 * time.Second},
		"final loss":       {true, stop, "connection refused", 10 * time.Second},
		"stubborn process": {true, func(c *testCluster) { c.a.set(func() { c.a.inUse = true }) }, "a process uses", time.Minute},
		"failed sync":      {true, func(c *testCluster) { c.b.set(func() { c.b.onSync = func() error { return unix.EIO } }) }, "cannot sync", 0},
		"too large":        {false, func(c *testCluster) { c.must(os.Truncate(c.path("file"), 128<<30+1)) }, "limited to 128 GiB", 0},
		"altered copy": {true, func(c *testCluster) {
			c.must(os.Truncate(c.b.place.incomingDir(pgdata, c.last)+"/data/file", 1))
		}, `differs from the source in "file"`, 0},
		"unreadable file": {false, func(c *testCluster) {
			if os.Geteuid() == 0 {
				c.Skip("root can read every file")
			}
			c.must(os.Chmod(c.path("file"), 0))
		}, `cannot read "file": permission denied`, 0},
	} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, func(c *testCluster) {
				c.create(c.a)
				c.write("file", randomBytes(1, 10000))
				if test.final {
					c.precopy()
				}
				test.fault(c)
				start := time.Now()
				if test.final {
					c.freeze()
				} else {
					c.begin(plan.Move, c.b)
				}
				r := c.await()
				if took := time.Since(start); r.Ready || !strings.Contains(r.Failed, test.says) || (took-test.after).Abs() > 2*time.Second {
					c.Errorf("after %v the report is %+v, want %q after %v", took, r, test.says, test.after)
				}
			})
		})
	}
}

func TestCopyResumesAfterRestarts(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		const size = 4 << 20
		c.create(c.a)
		c.write("large", randomBytes(1, size))
		c.budget.Store(size / 3)
		c.begin(plan.Move, c.b)
		c.b.restart()
		c.budget.Store(2 * size / 3)
		c.publish()
		c.a.restart()
		c.budget.Store(unlimited)
		c.publish()
		c.awaitSuccess()
		c.finishMove()
		if got := c.received.Load(); got > size*5/4 {
			c.Errorf("%d bytes were sent for a volume of %d", got, size)
		}
	})
}

func TestAtMostThreeEarlyPasses(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		delay := 16 * time.Second
		c.b.onSync = func() error {
			delay /= 2
			wait.Sleep(c.Context(), delay)
			return nil
		}
		if r := c.precopy(); r.Pass != 3 || r.Estimate != 2*time.Second {
			c.Errorf("the report is %+v, want an estimate of 2s from pass 3", r)
		}
	})
}

func TestOnlyEarlyPassesTakeTurns(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("file", []byte("data"))
		c.b.m.copyTurn <- struct{}{} // another move has the turn
		c.begin(plan.Move, c.b)
		c.pass(time.Hour)
		if r := c.report(); r.Pass != 0 || r.Failed != "" {
			c.Fatalf("without its turn, the move reports %+v", r)
		}
		c.finishMove()
	})
}

func TestOnlyTheTargetMayRead(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.precopy()
		for _, test := range []struct{ caller, operation, query string }{
			{"c", "manifest", ""}, {"c", "blocks", ""}, {"b", "manifest", "&final=true"}, {"b", "blocks", "&scan=other"}, {"worker", "import", ""},
		} {
			body, err := callStore(c.Context(), c.a.client(test.caller), http.MethodPost, addressOf("http://a", test.operation, pgdata, c.last)+test.query, nil)
			if err == nil {
				body.Close()
				c.Errorf("%+v was served", test)
			}
		}
		c.must(c.check(c.a))
	})
}

// TestMovesLoseNothing moves a changing volume back and forth, through restarts, power cuts, outdated plans and aborts.
func TestMovesLoseNothing(t *testing.T) {
	r := seed.Rand(t)
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		for range need.Size(15, 300) {
			c.moveWithFaults(r)
		}
	})
}

// disturb perhaps restarts a node and gives it outdated plans, and then lets the connections work again.
func (c *testCluster) disturb(r *rand.Rand) {
	if n := []*testNode{c.a, c.b, nil}[r.IntN(3)]; n != nil {
		[]func(){n.restart, n.cutPower}[r.IntN(2)]()
		for range r.IntN(3) {
			n.follow(n.plans[len(n.plans)-1-r.IntN(min(len(n.plans), []int{6, unlimited}[r.IntN(2)]))])
		}
	}
	c.budget.Store(unlimited)
	c.publish()
}

func (c *testCluster) moveWithFaults(r *rand.Rand) {
	source, generation, opened := c.home, c.volume.Generation, c.opened
	stallSoon := func() { c.budget.Store(c.received.Load() + r.Int64N(1<<(8+r.IntN(13)))) }
	mutate(r, source.data(), 15)
	if r.IntN(3) == 0 {
		letFilesSettle()
	}
	worker, stopped := rand.New(rand.NewPCG(r.Uint64(), 0)), make(chan struct{})
	go func() {
		defer close(stopped)
		mutate(worker, source.data(), 30)
	}()
	stallSoon()
	c.begin(plan.Move, c.other(source))
	<-stopped
	c.disturb(r)
	mutate(r, source.data(), 5)
	c.awaitSuccess()
	mutate(r, source.data(), 5)
	want := describeTree(c.T, source.data())
	stallSoon()
	c.freeze()
	c.disturb(r)
	c.awaitSuccess()
	if r.IntN(4) == 0 {
		c.abort()
	} else {
		c.commit()
	}
	c.disturb(r)
	c.must(c.check(c.home))
	c.expectTree("P23: after the move", c.home.data(), want)
	if source.place.Check(pgdata, generation, opened, 0) == nil {
		c.Fatal("P23: an order from before the last pass can still start on the source")
	}
}

func TestOnlyTheLastPassHasTheNormalPriority(t *testing.T) {
	runCluster(t, func(c *testCluster) {
		c.create(c.a)
		c.write("file", randomBytes(1, 1<<17))
		c.a.backgroundCalls.Store(0)
		c.precopy()
		if source, target := c.a.backgroundCalls.Swap(0), c.b.backgroundCalls.Swap(0); source == 0 || target == 0 {
			c.Errorf("the early passes lowered the priority %d times on the source, and %d times on the target", source, target)
		}
		c.write("file", randomBytes(2, 1<<17))
		c.freeze()
		c.awaitSuccess()
		if source, target := c.a.backgroundCalls.Load(), c.b.backgroundCalls.Load(); source+target > 0 {
			c.Errorf("the last pass lowered the priority %d times on the source, and %d times on the target", source, target)
		}
	})
}
