package store

import (
	"bytes"
	"errors"
	"io"
	"os"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
)

// manifest is a manifest that matches its folder's digest, with its encoded form.
type manifest struct {
	*folder.Manifest
	encoded []byte
}

// readManifest reads a manifest, and checks it against the folder's digest and the rules for shipped files or images.
func readManifest(r io.Reader, f plan.Folder) (manifest, error) {
	encoded, err := io.ReadAll(io.LimitReader(r, folder.MaxManifestBytes+1))
	if err != nil {
		return manifest{}, err
	}
	return decodeManifest(encoded, f)
}

func decodeManifest(encoded []byte, f plan.Folder) (manifest, error) {
	m, err := folder.Decode(encoded)
	if err != nil {
		return manifest{}, errorf(ErrBadInput, "%v", err)
	}
	if err := checkManifest(m, f); err != nil {
		return manifest{}, err
	}
	return manifest{Manifest: m, encoded: encoded}, nil
}

func checkManifest(m *folder.Manifest, f plan.Folder) error {
	if err := m.CheckStorable(); err != nil {
		return errorf(ErrBadInput, "%v", err)
	}
	if digest := m.Digest(); digest != f.Digest {
		return errorf(ErrBadInput, "the manifest has the digest %s instead of %s", digest, f.Digest)
	}
	return nil
}

// loadManifest reads a manifest from the disk. It reads the file even if the manifest is in the cache, to notice damage.
func (s *Store) loadManifest(f plan.Folder) (manifest, error) {
	encoded, err := s.dir.readEncodedManifest(f)
	if err != nil {
		return manifest{}, err
	}
	m, isCached := s.manifests.findManifest(f, encoded)
	if !isCached {
		if m, err = decodeManifest(encoded, f); err != nil {
			return manifest{}, err
		}
	}
	s.manifests.addManifest(f, m)
	return m, nil
}

func (l layout) readEncodedManifest(f plan.Folder) ([]byte, error) {
	file, err := os.Open(l.path(manifestsDir, f))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	encoded := bytes.NewBuffer(make([]byte, 0, min(info.Size(), folder.MaxManifestBytes)+bytes.MinRead))
	_, err = encoded.ReadFrom(io.LimitReader(file, folder.MaxManifestBytes+1))
	return encoded.Bytes(), err
}

func (l layout) saveManifest(f plan.Folder, m manifest) error {
	path, err := l.makeParents(manifestsDir, f)
	if err != nil {
		return err
	}
	return linux.WriteFileDurably(path, m.encoded, 0o600)
}

// copyInfo describes the copy of a folder that was on the disk at one time.
type copyInfo struct {
	// copyNumber is folderState.copyNumber.
	copyNumber int
	// complete is false for a partial folder. intact is set if it is complete and no damage is known.
	complete, intact bool
	// unowned is folderState.unowned.
	unowned bool
}

// loadManifestOf loads the manifest of a folder that the caller holds. A complete folder without a valid manifest is
// damaged.
func (s *Store) loadManifestOf(f *folderState) (manifest, copyInfo, error) {
	s.mu.Lock()
	info := copyInfo{copyNumber: f.copyNumber, complete: f.complete, intact: f.isIntact(), unowned: f.unowned}
	s.mu.Unlock()
	m, err := s.loadManifest(f.id)
	if info.complete && (isDamage(err) || errors.Is(err, ErrBadInput)) {
		s.markDamaged(f, info.copyNumber, err)
	}
	return m, info, err
}

// readableFolder is a folder on disk that is open for reading blocks.
type readableFolder struct {
	*folder.Reader
	copyInfo
}

// openForReading opens a folder that the caller holds: the complete copy if there is one, and otherwise the partial one.
func (s *Store) openForReading(f *folderState) (readableFolder, error) {
	m, info, err := s.loadManifestOf(f)
	if err != nil {
		return readableFolder{}, err
	}
	path := s.dir.path(partialDir, f.id)
	if info.complete {
		path = s.dir.finalPath(f.id, info.unowned)
	}
	reader, err := folder.NewReader(path, m.Manifest)
	if info.complete && isDamage(err) {
		s.markDamaged(f, info.copyNumber, err)
	}
	return readableFolder{Reader: reader, copyInfo: info}, err
}
