package keeper

import (
	"errors"
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/leftover"
)

// parkedPipes parks the read ends of some pipes, and returns the write ends.
func parkedPipes(t *testing.T, s *fileStore) (stored []*storedFile, writers []int) {
	t.Helper()
	for range 2 * maxUnparked {
		var p [2]int
		if err := unix.Pipe2(p[:], unix.O_CLOEXEC); err != nil {
			t.Fatal(err)
		}
		stored, writers = append(stored, s.add(p[0])...), append(writers, p[1])
	}
	if err := s.parkIfNeeded(); err != nil {
		t.Skip(err)
	}
	t.Cleanup(func() {
		closeAll(writers)
		s.thread.stop()
	})
	return stored, writers
}

// TestNoRoomToFetchLosesNothing: an upgrade is refused then, and the next one may work.
func TestNoRoomToFetchLosesNothing(t *testing.T) {
	s := newFileStore()
	stored, writers := parkedPipes(t, s)
	var was unix.Rlimit
	if err := errors.Join(unix.Getrlimit(unix.RLIMIT_NOFILE, &was), unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: maxUnparked, Max: was.Max})); err != nil {
		t.Fatal(err)
	}
	refused := s.fetchAndPin()
	s.unpin()
	if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &was); err != nil || refused == nil {
		t.Fatalf("limit: %v; fetch: %v", err, refused)
	}
	if err := errors.Join(s.fetchAndPin(), s.parkIfNeeded()); err != nil { // before release, nothing is parked
		t.Fatal(err)
	}
	for i, f := range stored {
		var got [1]byte
		unix.Write(writers[i], []byte{byte(i)})
		if n, err := unix.Read(f.fd, got[:]); n != 1 || got[0] != byte(i) {
			t.Errorf("pipe %d gives %v, %v", i, got, err)
		}
	}
	s.dropFiles(stored...)
}

func TestStartClockThatDiffersIsNotBelieved(t *testing.T) {
	me, err := leftover.ReadStat(os.Getpid())
	if err != nil {
		t.Fatal(err)
	}
	var c startClock
	for range 2 * requiredAgreements {
		if got := c.startTimeOf(os.Getpid(), 0, 1); got != me.Start {
			t.Fatalf("start %d, /proc says %d", got, me.Start)
		}
	}
}
