package store

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/selfware/selfware/internal/wire/plan"
)

// roomFor is the space for a number of blocks, and for the folders around them.
func roomFor(blocks int64) int64 { return blocks*block + block*7/8 }

func TestReserveIsFivePercentAndAtLeastOneGiB(t *testing.T) {
	for disk, want := range map[Disk]int64{
		{Size: 10 << 30, Free: 3 << 30}:  2 << 30,
		{Size: 100 << 30, Free: 8 << 30}: 3 << 30,
		{Size: 100 << 30, Free: 4 << 30}: 0,

		{Size: 10 << 30, Free: 3 << 30, Inodes: 1000, FreeInodes: 51}: 2 << 30,
		{Size: 10 << 30, Free: 3 << 30, Inodes: 1000, FreeInodes: 50}: 0,
	} {
		s := &Store{config: Config{MeasureDisk: func() (Disk, error) { return disk, nil }}}
		if got, err := s.availableSpace(); got != want || err != nil {
			t.Errorf("%+v: got %d (error: %v), want %d", disk, got, err, want)
		}
	}
	if disk, err := layout(t.TempDir()).measureDisk(); err != nil || disk.Size == 0 || disk.Free > disk.Size {
		t.Errorf("measured %+v (error: %v)", disk, err)
	}
}

func TestUploadWithoutSpaceIsRefused(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		f := newFolder(t, "shop", "abcd")
		n[0].room.Store(2 * block)
		_, err := n[0].preview(f)
		wantError(t, err, ErrNoSpace, "need 260 KiB, but the store has room for only 128 KiB")
		_, err = n[0].begin(f)
		wantError(t, err, ErrNoSpace, "need 260 KiB, but the store has room for only 128 KiB")
		wantNothingStored(n[0])
	})
}

func TestUploadsClaimSpaceUntilTheyAreIdle(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		abandoned, f := newFolder(t, "a", "abcd"), newFolder(t, "b", "abcd")
		n[0].room.Store(roomFor(6))
		n[0].uploadPart(abandoned, 0)
		_, err := n[0].begin(f)
		wantError(t, err, ErrNoSpace, "")
		passTime(buildIdleTime)
		n[0].upload(f)
		n[0].wantHave(f)
	})
}

func TestFetchReportsALackOfSpace(t *testing.T) {
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		a, b := newFolder(t, "a", "abcd"), newFolder(t, "b", "abcd")
		n[0].upload(a, b)
		n[0].stallAfter(0)
		n[1].room.Store(roomFor(6))
		n[1].follow(a.from(n[0]))
		n[1].follow(a.from(n[0]), b.from(n[0]))
		fetch := n[1].report().Fetches[1]
		if !fetch.NoSpace || fetch.Needed != b.manifest.DiskSize() || fetch.Free/block != 2 || !strings.Contains(fetch.Failed, "room for only") {
			t.Fatalf("the second fetch is %+v", fetch)
		}
		n[0].stallAfter(-1)
		passTime(2 * maxBackoff)
		n[1].wantHave(a)
		n[1].room.Store(roomFor(8))
		passTime(maxBackoff)
		n[1].wantHave(a, b)
	})
}

func TestPrefetchedFoldersMakeRoom(t *testing.T) {
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		first, last, used := newFolder(t, "first", "ab"), newFolder(t, "last", "ab"), newFolder(t, "used", "ab")
		unwanted, needed, huge := newFolder(t, "unwanted", "ab"), newFolder(t, "needed", "ab"), newFolder(t, "huge", "abcdef")
		n[0].upload(first, last, used, needed, huge)
		n[1].room.Store(roomFor(8))
		n[1].upload(unwanted)
		n[1].use(used)
		prefetched := []plan.Wanted{first.prefetchFrom(n[0]), last.prefetchFrom(n[0]), used.prefetchFrom(n[0])}
		n[1].follow(prefetched...)
		passTime(maxBackoff) // a running fetch counts with its claim and its blocks, so the third may have to try again
		n[1].wantHave(first, last, used, unwanted)

		// Nothing is dropped if that would not be enough, or for another prefetch.
		n[1].follow(append([]plan.Wanted{huge.from(n[0]), needed.prefetchFrom(n[0])}, prefetched...)...)
		n[1].wantHave(first, last, used, unwanted)
		_, err := n[1].preview(needed)
		wantError(t, err, ErrNoSpace, "")

		n[1].follow(append([]plan.Wanted{needed.from(n[0])}, prefetched...)...)
		n[1].wantHave(first, used, unwanted, needed)
		passTime(4 * maxBackoff)
		n[1].wantHave(first, used, unwanted, needed)
		if fetch := n[1].onlyFetch(); fetch.Folder != last.id || !fetch.NoSpace {
			t.Errorf("the fetch is %+v", fetch)
		}
	})
}

func TestRunningPrefetchMakesRoom(t *testing.T) {
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		prefetched, needed := newFolder(t, "a", "abcdefgh"), newFolder(t, "b", "abcdefgh")
		n[0].upload(prefetched)
		n[0].stallAfter(4 * block)
		n[1].room.Store(roomFor(8))
		n[1].follow(prefetched.prefetchFrom(n[0]))
		wantFetching(n[1], true)
		n[1].upload(needed)
		n[1].wantHave(needed)
	})
}

func TestUploadStopsWhenSomethingElseFillsTheDisk(t *testing.T) {
	inCluster(t, "n1", func(t *testing.T, _ *testCluster, n []*testNode) {
		const blocks = spaceCheckBytes/block + 2
		data, dir := make([]byte, blocks*block), t.TempDir()
		for i := range blocks {
			data[i*block+i] = 1
		}
		check(t, os.WriteFile(filepath.Join(dir, "data"), data, 0o644))
		f := scanFolder(t, "shop", dir)
		answer, err := n[0].begin(f)
		check(t, err)
		n[0].room.Store(0)
		wantError(t, n[0].sendBlocks(f, answer.Missing), ErrNoSpace, "room for only 0 B")
		wantNothingStored(n[0])
		n[0].room.Store(roomFor(blocks))
		n[0].upload(f)
		n[0].wantHave(f)
	})
}

// This is how a worker node makes room, and a voter that was down while revisions gave way.
func TestObsoleteFoldersMakeRoom(t *testing.T) {
	inCluster(t, "n1 n2", func(t *testing.T, _ *testCluster, n []*testNode) {
		used, older, newer := newFolder(t, "used", "ab"), newFolder(t, "older", "ab"), newFolder(t, "newer", "ab")
		pending, needed := newFolder(t, "pending", "ab"), newFolder(t, "needed", "ab")
		n[0].upload(needed)
		n[1].upload(used, older, newer, pending)
		n[1].room.Store(roomFor(9))
		n[1].use(used)
		wanted := []plan.Wanted{used.from(), older.from(), newer.from()}
		for i := range wanted {
			n[1].follow(wanted[i:]...)
			passTime(maxBackoff)
		}
		n[1].follow(needed.from(n[0]))
		n[1].wantHave(used, newer, pending, needed)
	})
}
