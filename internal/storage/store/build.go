package store

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
)

const (
	// progressInterval is the least time between two reports that differ only in the progress of a fetch.
	progressInterval = 250 * time.Millisecond
	// spaceCheckBytes is how much a build receives before it measures the disk again, which other programs fill too.
	spaceCheckBytes = 16 << 20
)

// errNoManifest means that a build cannot begin, because the store has no manifest of the folder.
var errNoManifest = errors.New("the manifest is missing")

// build is a partial folder that is open for writing. All uploads and the fetch of a folder share its build.
type build struct {
	writer *folder.Writer
	// final is the name that the writer gives the folder. It is a leftoverPath if a damaged folder has the finalPath.
	final string
	// unowned is set for an image that is written without its owners.
	unowned bool
	// sharesFiles is set if unchanged files are linked to the tree's other folders. dependsOnLinks is set if the build has
	// claimed no space for those files.
	sharesFiles, dependsOnLinks bool
	// total is the size of all distinct blocks. diskPerByte is the disk space that a byte of the missing blocks takes.
	total       int64
	diskPerByte float64

	// Store.mu guards the following fields.

	missing int64
	// uncheckedBytes have been received since the disk was measured.
	uncheckedBytes int64
	reportedAt     time.Time
	idleSince      time.Time
}

// openBuild returns the build of a folder that the caller holds, or nil if the folder is intact. A new build has all
// blocks that are on this node. The manifest may be zero; it is needed only if the store has none.
func (s *Store) openBuild(ctx context.Context, f *folderState, offered manifest) (*build, error) {
	if err := f.gate.enter(ctx); err != nil {
		return nil, err
	}
	defer f.gate.leave()
	s.noticeVanished(f)
	s.mu.Lock()
	intact, b := f.isIntact(), f.build
	s.mu.Unlock()
	if intact || b != nil {
		return b, nil
	}
	b, err := s.createBuild(ctx, f, offered)
	if err != nil {
		return nil, err
	}
	if b.dependsOnLinks {
		err = s.linkFilesAndClaimRest(ctx, f, b)
	}
	if err == nil {
		err = s.copyLocalBlocks(ctx, f, b)
	}
	if err != nil {
		s.closeBuild(f, b)
		return nil, err
	}
	inodes := b.writer.CountMissingInodes()
	s.changeState(func() { f.claim.Inodes = inodes })
	return b, nil
}

// createBuild claims space, saves the manifest and opens the partial folder. The caller is in the folder's gate.
func (s *Store) createBuild(ctx context.Context, f *folderState, offered manifest) (*build, error) {
	m, loadErr := s.loadManifest(f.id)
	if loadErr != nil {
		if offered.Manifest == nil {
			return nil, errNoManifest
		}
		m = offered
	}
	needed, dependsOnLinks := s.spaceNeeded(ctx, f.id, m)
	if err := s.claimSpace(ctx, f, needed); err != nil {
		return nil, err
	}
	s.changeState(func() { f.partial = true })
	if loadErr != nil {
		if err := s.dir.saveManifest(f.id, m); err != nil {
			return nil, err
		}
		s.manifests.addManifest(f.id, m)
	}
	b, err := s.openWriter(ctx, f.id, m.Manifest)
	if err != nil {
		return nil, err
	}
	b.sharesFiles, b.dependsOnLinks = s.mayShareFiles(m.Manifest), dependsOnLinks
	b.missing = b.writer.MissingBytes()
	b.total = b.writer.Index().Bytes(b.writer.Index().Needed())
	b.diskPerByte = float64(needed.Bytes) / float64(max(b.missing, 1))
	s.changeState(func() { f.build = b })
	return b, nil
}

// openWriter returns a build that has only its writer and its names.
func (s *Store) openWriter(ctx context.Context, id plan.Folder, m *folder.Manifest) (*build, error) {
	partial, partialErr := s.dir.makeParents(partialDir, id)
	_, finalErr := s.dir.makeParents(filesDir, id)
	err := errors.Join(partialErr, finalErr)
	canSetOwners := true
	if err == nil && m.IsImage() {
		canSetOwners, err = s.config.CanSetOwners(string(s.dir))
	}
	if err != nil {
		return nil, err
	}
	b := &build{final: s.dir.finalPath(id, !canSetOwners), unowned: !canSetOwners}
	if _, err := os.Lstat(b.final); err == nil {
		b.final = s.dir.leftoverPath(id)
	}
	newWriter := folder.NewWriter
	if b.unowned {
		newWriter = folder.NewWriterWithoutOwners
	}
	b.writer, err = newWriter(ctx, partial, b.final, m)
	return b, err
}

// maxUnwantedSources is how many of the folders that only wait for their deletion are searched for blocks. Without a
// limit, each update would read the folders of all updates within KeepTime.
const maxUnwantedSources = 16

// relatedFolders returns the folders whose blocks a folder may reuse: those of its tree, the newest first.
func (s *Store) relatedFolders(treeName string) (related []*folderState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	unwanted := 0
	for _, f := range s.listFolders(func(f *folderState) bool { return f.id.Tree == treeName && isReadable(f) }) {
		if f.isIntact() && !f.unwantedSince.IsZero() {
			unwanted++
			if unwanted > maxUnwantedSources {
				continue
			}
		}
		related = append(related, f)
	}
	return related
}

func isReadable(f *folderState) bool { return (f.complete || f.partial) && !f.removing }

// readRelated opens a folder of relatedFolders for use. It skips a folder that cannot be read.
func (s *Store) readRelated(f *folderState, use func(readableFolder) error) error {
	if !s.holdIf(f, isReadable) {
		return nil
	}
	defer s.releaseFolder(f)
	source, err := s.openForReading(f)
	if err != nil {
		return nil
	}
	defer source.Close()
	return use(source)
}

// copyLocalBlocks gives a build the blocks of the tree's other folders, and of the damaged folder that it replaces.
func (s *Store) copyLocalBlocks(ctx context.Context, f *folderState, b *build) error {
	for _, other := range s.relatedFolders(f.id.Tree) {
		if b.writer.MissingBytes() == 0 {
			break
		}
		if other == f && !s.matchesNow(f, isComplete) || !s.isWorthSearching(other, f, b) {
			continue
		}
		err := s.readRelated(other, func(source readableFolder) error {
			if source.complete && b.sharesFiles {
				if err := b.writer.LinkFrom(ctx, source.Reader); err != nil {
					return err
				}
			}
			return s.copyBlocks(ctx, b, other, source)
		})
		if err != nil {
			return err
		}
		s.recordProgress(f, b)
	}
	return nil
}

// copyBlocks gives a build the blocks that it lacks from another folder, which is open as source.
func (s *Store) copyBlocks(ctx context.Context, b *build, other *folderState, source readableFolder) error {
	damaged, err := b.writer.CopyFrom(ctx, source.Reader)
	if len(damaged) > 0 && source.complete {
		s.markDamaged(other, source.copyNumber, &folder.ChangedError{Path: damaged[0]})
	}
	return err
}

// smallManifestBytes is the size up to which reading a manifest takes only a few milliseconds.
const smallManifestBytes = 256 << 10

// isWorthSearching reports whether the build of f should look for blocks in another folder. It should not if the other
// folder's manifest is large, and larger than all that is missing: an update with one new block would read the manifest of
// every revision. A damaged folder searches everywhere, because no other node may have its blocks.
func (s *Store) isWorthSearching(other, f *folderState, b *build) bool {
	info, err := os.Stat(s.dir.path(manifestsDir, other.id))
	if err != nil || info.Size() <= smallManifestBytes || s.matchesNow(f, isComplete) {
		return true
	}
	return info.Size() < b.writer.MissingDiskSize()
}

// receiveBlocks writes a stream of blocks into a build. The stream may be cut short because another upload or the fetch
// has finished the folder; that is no error.
func (s *Store) receiveBlocks(ctx context.Context, f *folderState, b *build, stream io.Reader) error {
	err := s.putBlocks(ctx, f, b, folder.NewDecoder(stream))
	if isNoSpace(err) {
		s.closeBuild(f, b)
	}
	if errors.Is(err, fs.ErrClosed) {
		if next, openErr := s.openBuild(ctx, f, manifest{}); next == nil {
			return openErr
		}
		return errorf(ErrConflict, "writing %s was interrupted; try again", describeFolder(f.id))
	}
	return err
}

func (s *Store) putBlocks(ctx context.Context, f *folderState, b *build, decoder *folder.Decoder) error {
	for {
		number, data, err := decoder.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = b.writer.Put(number, data)
		}
		if err != nil {
			return err
		}
		if claim, checkSpace := s.recordProgress(f, b); checkSpace {
			if err := s.claimSpace(ctx, f, Space{claim, b.writer.CountMissingInodes()}); err != nil {
				return err
			}
		}
	}
}

// recordProgress lowers a build's claim by what it has written, and says whether it is time to measure the disk.
func (s *Store) recordProgress(f *folderState, b *build) (claim int64, checkSpace bool) {
	missing := b.writer.MissingBytes()
	s.mu.Lock()
	defer s.mu.Unlock()
	if f.build != b || missing >= b.missing {
		return f.claim.Bytes, false
	}
	b.uncheckedBytes += b.missing - missing
	b.missing = missing
	f.claim.Bytes = int64(float64(missing) * b.diskPerByte)
	if f.wanted != nil && (f.fetch.failure != nil || time.Since(b.reportedAt) >= progressInterval) {
		// A fetch that makes progress no longer counts as failed.
		f.fetch.forgetFailures()
		b.reportedAt = time.Now()
		s.announceChange()
	}
	if b.uncheckedBytes < spaceCheckBytes || missing == 0 {
		return f.claim.Bytes, false
	}
	b.uncheckedBytes = 0
	return f.claim.Bytes, true
}

// finishBuild makes a folder complete. It is not canceled with ctx once it has begun, because other uploads depend on it.
func (s *Store) finishBuild(ctx context.Context, f *folderState, b *build) error {
	if err := f.gate.enter(ctx); err != nil {
		return err
	}
	defer f.gate.leave()
	s.mu.Lock()
	intact, open := f.isIntact(), f.build == b
	s.mu.Unlock()
	if intact {
		return nil
	}
	if !open {
		return errorf(ErrConflict, "writing %s was interrupted; try again", describeFolder(f.id))
	}
	err := b.writer.Finish(s.running)
	if errors.Is(err, folder.ErrIncomplete) {
		return errorf(ErrConflict, "%v", err)
	}
	defer s.closeBuild(f, b)
	if err := s.putInPlace(f, b, err); err != nil {
		return err
	}
	s.changeState(func() {
		s.lastCopy++
		f.complete, f.partial, f.damaged, f.copyNumber = true, false, false, s.lastCopy
		f.unowned = b.unowned
		f.fetch.forgetFailures()
	})
	return nil
}

// closeBuild closes a build and gives up its claim. The partial folder stays.
func (s *Store) closeBuild(f *folderState, b *build) {
	if err := b.writer.Close(); err != nil {
		s.log.Warn("cannot close a partial folder", "tree", f.id.Tree, "digest", f.id.Digest, "error", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if f.build == b {
		f.build, f.claim = nil, Space{}
	}
}
