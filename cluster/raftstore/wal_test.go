package raftstore

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/internal/test/reach"
	"github.com/selfware/selfware/internal/test/seed"
)

// formats are the two ways to open a store on disk.
var formats = map[string]func(Config) (*Store, error){"bolt": Open, "wal": openWithWAL}

// openWithWAL opens a store without converting it. In a new folder it first creates what version 0.2
// has after it has moved an empty log.
func openWithWAL(cfg Config) (*Store, error) {
	if !pathExists(filepath.Join(cfg.Dir, fileName)) {
		if err := createWAL(cfg.Dir); err != nil {
			return nil, err
		}
	}
	return openUnconverted(cfg)
}

func createWAL(dir string) (err error) {
	w := &wal{dir: filepath.Join(dir, walDir), end: walEnd{oldest: 1, newest: 1}}
	if err := os.MkdirAll(w.dir, 0o700); err != nil {
		return err
	}
	if w.endFile, err = os.Create(filepath.Join(w.dir, endName)); err != nil {
		return err
	}
	first, err := w.createSegment()
	if err != nil {
		return err
	}
	b, err := openBoltFile(filepath.Join(dir, fileName), false)
	if err != nil {
		return err
	}
	return errors.Join(first.Close(), w.syncEndMark(), w.Close(), b.db.Set([]byte(keyMoved), prependChecksum(keyMoved, nil)), b.Close())
}

func eachFormat(t *testing.T, f func(t *testing.T, open func(Config) (*Store, error))) {
	for name, open := range formats {
		t.Run(name, func(t *testing.T) { f(t, open) })
	}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// smallSegments opens a write-ahead log that begins a new segment every few entries.
func smallSegments(t *testing.T, dir string) *Store {
	t.Helper()
	s, err := openWithWAL(Config{Dir: dir, Fatal: func(err error) { t.Error(err) }})
	must(t, err)
	t.Cleanup(func() { s.Close() })
	s.unconvertedWAL().rotateAt = 600
	return s
}

// filesOf reads all files below a folder.
func filesOf(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := make(map[string]string)
	must(t, filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		all[path] = string(data)
		return err
	}))
	return all
}

// usedWAL makes a log of three segments that has seen a conflict and a compaction, with few zeros at
// its end. stale is the end mark as a power failure may leave it, some writes behind.
func usedWAL(t *testing.T, dir string) (stale []byte) {
	s := smallSegments(t, dir)
	must(t, s.StoreLogs(entries(1, 9, 1)), s.StoreLogs(entries(10, 13, 1)), s.DeleteRange(13, 13), s.StoreLogs(entries(13, 17, 2)),
		snapshot(s, 12, 1, "twelve"), s.DeleteRange(1, 10), s.StoreLogs(entries(18, 25, 2)), s.StoreLogs(entries(26, 26, 2)))
	stale, err := os.ReadFile(filepath.Join(dir, walDir, endName))
	must(t, err, s.StoreLogs(entries(27, 28, 2)), s.StoreLogs(entries(29, 32, 2)))
	w := s.unconvertedWAL()
	if len(w.segments) != 3 || w.end.oldest == 1 {
		t.Fatalf("%d segments from record %d on", len(w.segments), w.end.oldest)
	}
	must(t, w.newestSegment().file.Truncate(w.newestSegment().used.Load()+64), s.Close())
	return stale
}

// describeWAL is what a start finds in a log, or its refusal.
func describeWAL(dir string) (string, error) {
	var has fileContents
	w, err := openWAL(filepath.Join(dir, walDir), true, &has)
	if err != nil {
		return "", err
	}
	return fmt.Sprint(has, w.end), w.Close()
}

// TestFlippedBitsInTheWAL flips a bit of each byte, or each bit with SELFWARE_FLIPS. All that was written
// is guarded, the last write too, and even if a power failure has left the end mark behind.
func TestFlippedBitsInTheWAL(t *testing.T) {
	flips := reach.NewCounter(t, "flipped bits in written data")
	dir, step := t.TempDir(), 7
	if os.Getenv("SELFWARE_FLIPS") != "" {
		step = 1
	}
	must(t, os.WriteFile(filepath.Join(dir, walDir, endName), usedWAL(t, dir), 0o600))
	want, err := describeWAL(dir)
	must(t, err)
	for path, data := range filesOf(t, filepath.Join(dir, walDir)) {
		f, err := os.OpenFile(path, os.O_WRONLY, 0)
		must(t, err)
		defer f.Close()
		written := len(strings.TrimRight(data, "\x00"))
		for bit := seed.Rand(t).IntN(step); bit < 8*len(data); bit += step {
			i := bit / 8
			flips.CountIf(i < written)
			f.WriteAt([]byte{data[i] ^ 1<<(bit%8)}, int64(i))
			if got, err := describeWAL(dir); !errors.Is(err, errDamaged) && (i < written || got != want) {
				t.Fatalf("bit %d of byte %d of %s is flipped: %v; it holds %s", bit%8, i, path, err, got)
			}
			f.WriteAt([]byte{data[i]}, int64(i))
		}
	}
}

// TestLostPartsOfTheWAL: a file that is missing, cut or zeroed from anywhere on is refused, and the
// refusal changes nothing in the log.
func TestLostPartsOfTheWAL(t *testing.T) {
	dir := t.TempDir()
	usedWAL(t, dir)
	folder := filepath.Join(dir, walDir)
	refused := func(what string) {
		t.Helper()
		if _, err := same(t, dir); err == nil || !strings.Contains(err.Error(), "join as a new node") {
			t.Errorf("%s: %v", what, err)
		}
	}
	for path, data := range filesOf(t, folder) {
		for n := (len(strings.TrimRight(data, "\x00")) - 1) &^ 7; n >= 0; n -= 8 {
			for _, size := range []int{n, len(data)} {
				must(t, os.Truncate(path, int64(size)))
				if got, err := describeWAL(dir); err == nil {
					t.Fatalf("with %d bytes left of %s, it holds %s", n, path, got)
				}
			}
		}
		must(t, os.Remove(path))
		before := filesOf(t, folder)
		refused("without " + path)
		if _, err := Load(dir); err == nil || !strings.Contains(err.Error(), "it needs the whole folder wal") {
			t.Errorf("a reader, without %s: %v", path, err)
		}
		if !maps.Equal(before, filesOf(t, folder)) {
			t.Errorf("without %s the other files were changed", path)
		}
		must(t, os.WriteFile(path, []byte(data), 0o600))
	}
	for _, path := range []string{folder, filepath.Join(dir, fileName)} {
		must(t, os.Rename(path, path+".away"))
		refused("without " + path)
		must(t, os.Rename(path+".away", path))
	}
	s := smallSegments(t, dir)
	mark, err := os.ReadFile(filepath.Join(folder, endName))
	must(t, err, s.StoreLogs(entries(33, 40, 2)), s.StoreLogs(entries(41, 41, 2)), s.Close(), os.WriteFile(filepath.Join(folder, endName), mark, 0o600))
	refused("with the end mark of an earlier segment")
}

// TestTornWrite: the power fails during a write, and any choice of its sectors is on the disk. The
// store opens with all of the write or nothing, and goes on.
func TestTornWrite(t *testing.T) {
	for _, acked := range []uint64{3, 9} { // the write is the second one of a segment, or the first
		dir := t.TempDir()
		s := smallSegments(t, dir)
		must(t, s.StoreLogs(entries(1, acked, 1)), s.unconvertedWAL().rotateIfLarge())
		start, path := int(s.unconvertedWAL().newestSegment().used.Load()), filepath.Join(dir, walDir, segmentName(s.unconvertedWAL().end.newest))
		mark, err := os.ReadFile(filepath.Join(dir, walDir, endName))
		must(t, err, s.StoreLogs(entries(acked+1, acked+19, 1)), s.Close())
		whole := filesOf(t, dir)[path]
		count := int(s.unconvertedWAL().newestSegment().used.Load()-1)/sectorSize + 1
		for lost := range 1 << count {
			data, want := []byte(whole), acked+19
			for i := range count {
				if lost>>i&1 == 1 {
					clear(data[max(start, i*sectorSize) : (i+1)*sectorSize])
					want = acked
				}
			}
			must(t, os.WriteFile(path, data, 0o600), os.WriteFile(filepath.Join(dir, walDir, endName), mark, 0o600))
			for next := want + 1; next <= want+2; next++ {
				s, err := openUnconverted(Config{Dir: dir})
				if err != nil {
					t.Fatalf("sectors %b are lost: %v", lost, err)
				}
				if last, _ := s.LastIndex(); last != next-1 {
					t.Fatalf("sectors %b are lost: the log reaches %d, not %d", lost, last, next-1)
				}
				must(t, s.StoreLogs(entries(next, next, 2)), s.Close())
			}
		}
	}
}

// TestFlippedBitBeforeAPowerFailure: the end mark is two writes behind. The first of them was acknowledged,
// and any one of its bits is flipped. The log is refused, whatever the disk has of the second write.
func TestFlippedBitBeforeAPowerFailure(t *testing.T) {
	dir := t.TempDir()
	s, err := openWithWAL(Config{Dir: dir})
	must(t, err)
	written := func() int { return int(s.unconvertedWAL().newestSegment().used.Load()) }
	markPath, path := filepath.Join(dir, walDir, endName), filepath.Join(dir, walDir, segmentName(1))
	must(t, s.StoreLogs(entries(1, 5, 1)))
	mark, err := os.ReadFile(markPath)
	acked := written()
	must(t, err, s.StoreLogs(entries(6, 8, 1)))
	torn := written()
	must(t, s.StoreLogs(entries(9, 40, 1)), s.Close(), os.WriteFile(markPath, mark, 0o600))
	whole, nextSector := filesOf(t, dir)[path][:written()+2*sectorSize], (torn/sectorSize+1)*sectorSize
	for name, lost := range map[string][2]int{
		"everything":       {torn, len(whole)},
		"the first sector": {torn, nextSector},
		"a middle sector":  {nextSector + sectorSize, nextSector + 2*sectorSize},
		"the end":          {nextSector, len(whole)},
	} {
		data := []byte(whole)
		clear(data[lost[0]:lost[1]])
		must(t, os.WriteFile(path, data, 0o600))
		if _, err := describeWAL(dir); err != nil {
			t.Fatalf("the unfinished write lacks %s, and no bit is flipped: %v", name, err)
		}
		f, err := os.OpenFile(path, os.O_WRONLY, 0)
		must(t, err)
		defer f.Close()
		for bit := 8 * acked; bit < 8*torn; bit++ {
			at := bit / 8
			f.WriteAt([]byte{data[at] ^ 1<<(bit%8)}, int64(at))
			if got, err := describeWAL(dir); !errors.Is(err, errDamaged) {
				t.Fatalf("the unfinished write lacks %s, and bit %d of byte %d is flipped: %v; the log holds %s", name, bit%8, at, err, got)
			}
			f.WriteAt(data[at:at+1], int64(at))
		}
	}
}

// TestAnyTornWriteIsDropped: missing sectors never count as damage, wherever they begin and end in a
// record, and also if the records hold zeros.
func TestAnyTornWriteIsDropped(t *testing.T) {
	torn := reach.NewCounter(t, "torn writes")
	dir := t.TempDir()
	s, err := openWithWAL(Config{Dir: dir})
	must(t, err)
	defer s.Close()
	r, f := rand.New(rand.NewPCG(1, 2)), s.unconvertedWAL().newestSegment()
	for first := uint64(1); first < 600; first += 10 {
		logs, start := entries(first, first+9, 1), int(f.used.Load())
		for _, l := range logs {
			l.Data = bytes.Repeat([]byte{byte(r.IntN(2) * 'x')}, r.IntN(1<<r.IntN(12)))
		}
		must(t, s.StoreLogs(logs))
		whole := make([]byte, f.used.Load()+sectorSize)
		_, err := f.file.ReadAt(whole, 0)
		must(t, err)
		for range 30 {
			data, oneIn := bytes.Clone(whole), 2+r.IntN(6)
			for _, part := range splitIntoSectors(data[start:], int64(start)) {
				if r.IntN(oneIn) == 0 {
					clear(part)
				}
			}
			if records, _ := batchAt(data, start); records == nil {
				torn.Add(1)
				_, err := readTornWrite(data, start)
				must(t, err)
			}
		}
	}
}

// TestUnmarkedWriteIsRepeated: its sync may have failed, and then it is only in the page cache.
func TestUnmarkedWriteIsRepeated(t *testing.T) {
	dir := t.TempDir()
	s, path := smallSegments(t, dir), filepath.Join(dir, walDir, endName)
	must(t, s.StoreLogs(entries(1, 2, 1)))
	mark, err := os.ReadFile(path)
	before := s.unconvertedWAL().counts.bytes.Load()
	must(t, err, s.StoreLogs(entries(3, 5, 1)), s.Close(), os.WriteFile(path, mark, 0o600))
	after := s.unconvertedWAL().counts.bytes.Load()
	if again := smallSegments(t, dir).unconvertedWAL().counts.bytes.Load(); again != after-before {
		t.Errorf("of %d bytes, %d were written again", after-before, again)
	}
}

// TestWALAgreesWithMemory: after any series of writes and restarts it holds what the simulated disk does.
func TestWALAgreesWithMemory(t *testing.T) {
	dir := t.TempDir()
	s, model := smallSegments(t, dir), openMem(t, NewMem(), Config{})
	for step := range uint64(150) {
		for _, s := range []*Store{s, model} {
			must(t, randomStep(rand.New(rand.NewPCG(step, 2)), s))
		}
		if step%7 == 0 {
			must(t, s.Close())
			s = smallSegments(t, dir)
		}
		if contents(t, s) != contents(t, model) || s.Bytes(0, math.MaxUint64) != model.Bytes(0, math.MaxUint64) {
			t.Fatalf("they differ after step %d", step)
		}
	}
}

// TestWALGivesRoomBack: the files of deleted entries are removed at once, while readers go on.
func TestWALGivesRoomBack(t *testing.T) {
	dir := t.TempDir()
	s := smallSegments(t, dir)
	for i := uint64(1); i <= 6; i++ {
		must(t, s.StoreLogs(large(i, i, newestBuffer+1)))
	}
	read := make(chan error)
	go func() {
		var err error
		for i := uint64(0); i < 60 && (err == nil || errors.Is(err, raft.ErrLogNotFound)); i++ {
			err = s.disk.GetLog(i%6+1, new(raft.Log))
		}
		read <- err
	}()
	must(t, snapshot(s, 5, 1, "x"), s.DeleteRange(1, 5), <-read)
	if left, _ := filepath.Glob(filepath.Join(dir, walDir, "*.wal")); len(left) != 2 {
		t.Errorf("one entry and one deletion are in %s", left)
	}
}

// TestWALRotsWhileRunning: a damaged entry is never served, and never passes for a missing one.
func TestWALRotsWhileRunning(t *testing.T) {
	s := smallSegments(t, t.TempDir())
	must(t, s.StoreLogs(entries(1, 1, 1)))
	f := s.unconvertedWAL().newestSegment()
	for at := range f.used.Load() {
		var b [1]byte
		f.ReadAt(b[:], at)
		f.file.WriteAt([]byte{b[0] ^ 1<<(at%8)}, at)
		var l raft.Log
		if err := s.disk.GetLog(1, &l); errors.Is(err, raft.ErrLogNotFound) || err == nil && fmt.Sprint(&l) != fmt.Sprint(entries(1, 1, 1)[0]) {
			t.Errorf("byte %d is flipped: %v, %v", at, l, err)
		}
		f.file.WriteAt(b[:], at)
	}
}

// TestRaftKeepsTheLogAtARestore: raft deletes all of a monotonic log then, and package cluster needs it.
func TestRaftKeepsTheLogAtARestore(t *testing.T) {
	if s, ok := any(smallSegments(t, t.TempDir())).(raft.MonotonicLogStore); ok && s.IsMonotonic() {
		t.Error("the store says that it allows no gaps")
	}
}

// TestReadersChangeNothing: Inspect, Load and Copy read both formats, and leave even a torn write.
func TestReadersChangeNothing(t *testing.T) {
	eachFormat(t, func(t *testing.T, open func(Config) (*Store, error)) {
		dir, to := t.TempDir(), t.TempDir()
		s, err := open(Config{Dir: dir})
		must(t, err)
		must(t, s.StoreLogs(entries(1, 9, 1)), vote(s, 1, "a"), snapshot(s, 5, 1, "five"), s.DeleteRange(1, 3))
		want := contents(t, s)
		if w := s.unconvertedWAL(); w != nil {
			w.newestSegment().file.WriteAt([]byte("torn"), 4096)
		}
		must(t, s.Close())
		before := filesOf(t, dir)
		info, err1 := Inspect(dir)
		loaded, err2 := Load(dir)
		must(t, err1, err2, Copy(dir, to))
		copied, err := same(t, to)
		if got := contents(t, loaded); got != want || copied != want || info.FirstIndex != 4 || info.LastIndex != 9 {
			t.Errorf("loaded %s\ncopied %s (%v)\nwant   %s\n%+v", got, copied, err, want, info)
		}
		if !maps.Equal(before, filesOf(t, dir)) {
			t.Error("the files were changed")
		}
		must(t, os.RemoveAll(filepath.Join(dir, snapDir)))
		if _, err := Load(dir); err == nil {
			t.Error("it is loaded without its snapshot")
		}
	})
}

// TestWALFormat: every later version has to read these bytes.
func TestWALFormat(t *testing.T) {
	dir := t.TempDir()
	s := smallSegments(t, dir)
	must(t, s.StoreLogs(entries(1, 1, 1)), s.DeleteRange(1, 1), s.Close())
	got := make(map[string]string)
	for path, data := range filesOf(t, filepath.Join(dir, walDir)) {
		got[filepath.Base(path)] = fmt.Sprintf("%x", bytes.TrimRight([]byte(data), "\x00"))
	}
	got["keyMoved"] = fmt.Sprintf("%x", prependChecksum(keyMoved, nil))
	want := map[string]string{
		"00000000000000000001-0000000000000001.wal": "0d6beb5800000000010000000000000001000000000000000000000000000000010000003d00000086aa417070656e6465644174c0a444617461a3312f31aa457874656e73696f6e73a800000000757eaf8aa5496e64657801a45465726d01a4547970650000000003000000900a5b74010000005200000086aa417070656e6465644174c0a444617461b000000000000000010000000000000001aa457874656e73696f6e73a8757eaf8a848536bba5496e646578cfffffffffffffffffa45465726d00a45479706500000000000000030000001613f680",
		"0-end":    "da2ae12e000000000000000100000000000000010000000000000002848536bb",
		"keyMoved": "8f9e6019",
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %#v", got)
	}
}
