package store

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
)

// readUploadManifest returns the folder that a request names, and the manifest in its body.
func readUploadManifest(r *http.Request) (plan.Folder, manifest, error) {
	id, err := requestedFolder(r)
	if err != nil {
		return id, manifest{}, err
	}
	m, err := readManifest(r.Body, id)
	return id, m, err
}

// withUpload runs one step of an upload. It gets the folder's build, or nil if the folder is intact.
func (s *Store) withUpload(ctx context.Context, id plan.Folder, m manifest, step func(*folderState, *build) error) (err error) {
	f := s.holdFolder(id)
	defer func() {
		s.mu.Lock()
		if f.wanted == nil {
			f.unwantedSince, f.pending = time.Now(), true
		}
		s.mu.Unlock()
		s.releaseFolder(f)
		s.deleteIfRefused(f, err)
	}()
	b, err := s.openBuild(ctx, f, m)
	if errors.Is(err, errNoManifest) {
		return errorf(ErrNotFound, "the upload of %s has not begun on this node, or has expired; begin it again", describeFolder(id))
	}
	if err != nil {
		return err
	}
	return step(f, b)
}

func (s *Store) serveUploadBegin(w http.ResponseWriter, r *http.Request) error {
	id, m, err := s.readPossiblyAbridgedManifest(r)
	if err != nil {
		return err
	}
	answer := Upload{Complete: true}
	err = s.withUpload(r.Context(), id, m, func(f *folderState, b *build) error {
		if b == nil {
			return nil
		}
		if err := s.copyFromOtherTrees(r.Context(), f, b, s.findInOtherTrees(r, id)); err != nil {
			return err
		}
		missing := b.writer.Missing()
		if missing.Len() == 0 {
			return s.finishBuild(r.Context(), f, b)
		}
		answer = Upload{Missing: missing, MissingBytes: b.writer.Index().Bytes(missing)}
		return nil
	})
	if err != nil {
		return err
	}
	return writeMessage(w, answer)
}

func (s *Store) serveUploadBlocks(r *http.Request) error {
	id, err := requestedFolder(r)
	if err != nil {
		return err
	}
	err = s.withUpload(r.Context(), id, manifest{}, func(f *folderState, b *build) error {
		if b == nil {
			return nil
		}
		return s.receiveBlocks(r.Context(), f, b, r.Body)
	})
	if errors.Is(err, folder.ErrBadStream) || errors.Is(err, io.ErrUnexpectedEOF) {
		return errorf(ErrBadInput, "cannot receive %s: %v", describeFolder(id), err)
	}
	if err == nil {
		// Part of the body is unread if another upload has finished the folder.
		_, err = io.Copy(io.Discard, r.Body)
	}
	return err
}

func (s *Store) serveUploadFinish(r *http.Request) error {
	id, err := requestedFolder(r)
	if err != nil {
		return err
	}
	return s.withUpload(r.Context(), id, manifest{}, func(f *folderState, b *build) error {
		if b == nil {
			return nil
		}
		return s.finishBuild(r.Context(), f, b)
	})
}

func (s *Store) serveUploadPreview(w http.ResponseWriter, r *http.Request) error {
	id, m, err := readUploadManifest(r)
	if err != nil {
		return err
	}
	if len(s.selectFolders(func(f *folderState) bool { return f.id == id && f.isIntact() })) > 0 {
		return writeMessage(w, Upload{Complete: true})
	}
	needed, _ := s.spaceNeeded(r.Context(), id, m)
	if err := s.previewSpace(r.Context(), id, needed); err != nil && !r.URL.Query().Has(ignoreRoomParameter) {
		return err
	}
	index := folder.NewIndex(m.Manifest)
	missing := index.Needed()
	for _, other := range append(s.findInOtherTrees(r, id), s.relatedFolders(id.Tree)...) {
		err := s.readRelated(other, func(source readableFolder) (err error) {
			missing, err = subtractBlocks(r.Context(), index, missing, source)
			return err
		})
		if err != nil {
			return err
		}
	}
	return writeMessage(w, Upload{Missing: missing, MissingBytes: index.Bytes(missing)})
}

// subtractBlocks returns the blocks of a set that folder.Writer.CopyFrom would not find in source. It reads only those
// that have shifted, unless source is partial or damaged.
func subtractBlocks(ctx context.Context, index *folder.Index, set folder.BlockSet, source readableFolder) (folder.BlockSet, error) {
	var rest folder.BlockSet
	buf := make([]byte, folder.BlockSize)
	for number := range set.All() {
		if err := ctx.Err(); err != nil {
			return rest, err
		}
		at, found := source.Index().Find(index.Block(number).Hash)
		if found && !source.intact {
			_, err := source.ReadBlock(at, buf)
			found = err == nil
		}
		if !found {
			rest.Add(number)
		}
	}
	return subtractShiftedBlocks(ctx, index, rest, source)
}

func subtractShiftedBlocks(ctx context.Context, index *folder.Index, set folder.BlockSet, source readableFolder) (folder.BlockSet, error) {
	var shifted, rest folder.BlockSet
	err := source.FindShifted(ctx, index, set, func(number int, _ []byte) error {
		shifted.Add(number)
		return nil
	})
	for number := range set.All() {
		if !shifted.Has(number) {
			rest.Add(number)
		}
	}
	return rest, err
}

// previewWithoutStore answers that every block is missing.
func previewWithoutStore(w http.ResponseWriter, r *http.Request) error {
	_, m, err := readUploadManifest(r)
	if err != nil {
		return err
	}
	index := folder.NewIndex(m.Manifest)
	missing := index.Needed()
	return writeMessage(w, Upload{Missing: missing, MissingBytes: index.Bytes(missing)})
}
