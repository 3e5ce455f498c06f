package volume

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file has the source's side of a move. In each pass the target asks for a manifest, and then for blocks of it.
//
// The answer to a request for a manifest begins with a line that has a scanHeader.

// sourcePlanTimeout is how long the source waits for the plan that allows a request. The target then asks again.
const sourcePlanTimeout = 2 * time.Second

type scanKey struct {
	generation uint64 // of the move
	volume     string
}

// scanResult is the latest scan of an outgoing volume. It is never modified.
type scanResult struct {
	// id is the target's name for the scan.
	id       string
	final    bool
	manifest *folder.Manifest
	encoded  []byte // the manifest, as it is sent
	settled  map[inode]settledFile
	header   scanHeader
	// took is how long the scan took, and unsettledBytes is scanner.unsettledBytes.
	took           time.Duration
	unsettledBytes int64
	// captured, for the last pass of a backup, has the paths of the copies in its snapshot, by the path of their entry.
	captured map[string]string
	// device is set instead for the snapshot of a mirror. root is the data in that snapshot.
	device blockSnapshot
	root   *os.Root
	// backupData, for a restore, is the folder that the manifest describes.
	backupData string
}

// scanHeader is the first line of the answer to a request for a manifest.
type scanHeader struct {
	ownerRecord
	Instant plan.Instant `json:"instant,omitzero"`
	// Allocated, for a move, is the result of findAllocatedFiles.
	Allocated folder.BlockSet `json:"allocated,omitzero"`
	// FirstContent, for a move, is the volume's record, if it has one.
	FirstContent *contentRecord `json:"first_content,omitempty"`
}

// outgoingVolume returns the volume that a request names, and its transfer, if the plan copies it to the caller.
func (m *Manager) outgoingVolume(r request, final bool) (plan.Volume, plan.Transfer, error) {
	ctx, cancel := context.WithTimeout(r.Context(), sourcePlanTimeout)
	defer cancel()
	var t plan.Transfer
	planned := m.waitUntil(ctx, func() (exists bool) {
		t, exists = m.findOutgoingLocked(r.generation)
		return exists && (t.Final || !final || t.Kind == plan.Backup || t.Kind == plan.Restore)
	})
	if !planned {
		return plan.Volume{}, t, errNotPlanned
	}
	i := slices.IndexFunc(t.Volumes, func(v plan.Volume) bool { return v.Name == r.volume })
	if i < 0 || !tree.ValidVolumeName(r.volume) || r.caller.Node == "" || t.Peer.ID != r.caller.Node {
		return plan.Volume{}, t, errors.New("only the target of a move or a backup may read a volume")
	}
	return t.Volumes[i], t, nil
}

func (m *Manager) serveManifest(w http.ResponseWriter, r request) error {
	result := &scanResult{id: r.URL.Query().Get("scan"), final: r.final}
	v, t, err := m.outgoingVolume(r, result.final)
	if err != nil {
		return err
	}
	if !result.final {
		m.endSnapshot(t.Generation)
	}
	sendFrames(r.Context(), w, func(out io.Writer) error {
		if err := m.scanOutgoing(r.Context(), v, t, result); err != nil {
			return err
		}
		if err := json.NewEncoder(out).Encode(result.header); err != nil {
			return err
		}
		_, err := out.Write(result.encoded)
		return err
	})
	return nil
}

// scanOutgoing completes result, and keeps it for the requests that follow.
func (m *Manager) scanOutgoing(ctx context.Context, v plan.Volume, t plan.Transfer, result *scanResult) (err error) {
	if t.Kind == plan.Backup {
		if err := m.cfg.Place.waitMounted(ctx, v.Name, v.Generation); err != nil {
			return err
		}
	}
	if t.Kind != plan.Restore {
		_, err = m.waitInstalled(ctx, v.Name, v.Generation)
	}
	switch {
	case err != nil:
	case t.Kind == plan.Restore:
		err = m.scanBackup(ctx, sourceOf(t, v), result)
	case t.Kind == plan.Backup && result.final:
		err = m.readFromSnapshot(ctx, v, t, result)
	default:
		err = m.scanVolume(ctx, v, t, result)
	}
	if err != nil {
		return err
	}
	if previous := m.lastScan(v, t); previous != nil && isSameManifest(previous.manifest, result.manifest) {
		result.encoded = previous.encoded
	} else if result.encoded, err = result.manifest.Encode(); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, exists := m.findOutgoingLocked(t.Generation); exists {
		m.scans[scanKey{t.Generation, v.Name}] = result
	}
	return nil
}

// scanVolume completes result from the volume's own folder.
func (m *Manager) scanVolume(ctx context.Context, v plan.Volume, t plan.Transfer, result *scanResult) (err error) {
	if result.final {
		if err := m.sealCopy(v, t.Generation); err != nil {
			return fmt.Errorf("cannot seal the volume: %w", err)
		}
		if err := m.waitUnused(ctx, v.Name); err != nil {
			return err
		}
	}
	dir := Path(m.cfg.Place.Store, v.Name)
	s := &scanner{live: !result.final, settleTime: m.settleTime, inBackground: m.backgroundUnless(result.final), earlier: m.findSettled(v, t)}
	if !result.final && canSettleFiles(dir) {
		s.settled = make(map[inode]settledFile, len(s.earlier))
	}
	s.trial = m.beginPauseTrial(ctx, v, t)
	start := time.Now()
	result.manifest, err = s.scan(ctx, dir)
	if err != nil {
		return cmp.Or(s.trial.err(), err)
	}
	result.settled, result.took, result.unsettledBytes = s.settled, time.Since(start), s.unsettledBytes
	if t.Kind == plan.Backup && s.hasNewSettled {
		m.saveSettled(v, result)
	}
	if t.Kind == plan.Move {
		result.header.Allocated = findAllocatedFiles(dir, result.manifest)
		if result.header.FirstContent, err = readContentRecordForMove(dir); err != nil {
			return err
		}
	}
	result.header.ownerRecord, err = readRecord(dir)
	return err
}

// lastScan returns the previous scan of a volume in a transfer, or nil.
func (m *Manager) lastScan(v plan.Volume, t plan.Transfer) *scanResult {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.scans[scanKey{t.Generation, v.Name}]
}

// sealCopy writes the generation of a move into the volume's stamp. A worker whose order is older than the move then
// cannot start on the volume.
func (m *Manager) sealCopy(v plan.Volume, move uint64) error {
	m.diskMu.Lock()
	defer m.diskMu.Unlock()
	s, err := m.cfg.Place.installedStamp(v.Name, v.Generation)
	if err != nil {
		return err
	}
	home := homeDir(m.cfg.Place.Store, v.Name)
	if s.Sealed >= move {
		return linux.SyncDir(home) // an earlier process may have been killed before it synced the seal
	}
	s.Sealed = move
	return writeStamp(home, s)
}

func (m *Manager) serveBlocks(w http.ResponseWriter, r request) error {
	if _, _, err := m.outgoingVolume(r, false); err != nil {
		return err
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, int64(folder.MaxBlocks)+1))
	if err != nil {
		return err
	}
	var wanted folder.BlockSet
	if err := wanted.UnmarshalBinary(body); err != nil {
		return err
	}
	m.mu.Lock()
	result := m.scans[scanKey{r.generation, r.volume}]
	m.mu.Unlock()
	if result == nil || result.id != r.URL.Query().Get("scan") {
		return errNotPlanned // this store has restarted, so the target must begin the pass again
	}
	if result.device != nil {
		sendFrames(r.Context(), w, func(out io.Writer) error { return sendBlocksOfDevice(r.Context(), result, wanted, out) })
		return nil
	}
	root, err := os.OpenRoot(cmp.Or(result.backupData, Path(m.cfg.Place.Store, r.volume)))
	if err != nil {
		return err
	}
	defer root.Close()
	sendFrames(r.Context(), w, func(out io.Writer) error { return sendBlocks(root, result, wanted, out) })
	return nil
}

// sendBlocks sends blocks as they are now; the target hashes them. Before the last pass it leaves out those that are gone.
func sendBlocks(root *os.Root, result *scanResult, wanted folder.BlockSet, out io.Writer) error {
	index, encoder := folder.NewIndex(result.manifest), folder.NewEncoder(out, folder.Fastest)
	buffer := make([]byte, folder.BlockSize)
	file := &currentFile{open: func(name string) (*os.File, error) {
		if copied, isCaptured := result.captured[name]; isCaptured {
			return os.Open(copied)
		}
		return root.OpenFile(name, os.O_RDONLY|unix.O_NONBLOCK, 0)
	}}
	defer file.close()
	for number := range wanted.All() {
		if number >= index.Len() {
			return folder.ErrUnknownBlock
		}
		b := index.Block(number)
		name := result.manifest.Entries[b.Entry].Path
		f, err := file.get(name)
		if err == nil {
			_, err = f.ReadAt(buffer[:b.Len], b.Offset)
		}
		if err != nil && (result.final || errors.Is(err, unix.EIO)) {
			return readError(name, err)
		}
		if err != nil {
			continue
		}
		if err := encoder.Write(number, buffer[:b.Len]); err != nil {
			return err
		}
	}
	return encoder.Close()
}

// currentFile keeps one file open, for blocks that come in the order of a manifest.
type currentFile struct {
	open func(name string) (*os.File, error)
	name string
	file *os.File
}

func (c *currentFile) get(name string) (_ *os.File, err error) {
	if c.file == nil || c.name != name {
		c.close()
		c.name = name
		c.file, err = c.open(name)
	}
	return c.file, err
}

// close ignores errors. Those of writes are reported by the sync that follows.
func (c *currentFile) close() {
	if c.file != nil {
		c.file.Close()
		c.file = nil
	}
}
