package store

import (
	"io"
	"net/http"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
)

// This file lets an upload leave out the hashes that another folder of the tree has; see folder.Manifest.EncodeAbridged.

// loadBase returns the manifest of a complete folder.
func (s *Store) loadBase(id plan.Folder) (*folder.Manifest, error) {
	if err := checkFolderName(id); err != nil {
		return nil, err
	}
	f := s.holdFolder(id)
	defer s.releaseFolder(f)
	if !s.matchesNow(f, (*folderState).isIntact) {
		return nil, errorf(ErrNotFound, "this node does not have %s", describeFolder(id))
	}
	m, _, err := s.loadManifestOf(f)
	if err != nil {
		return nil, unreadableError(id, err)
	}
	return m.Manifest, nil
}

func (s *Store) serveFingerprints(w http.ResponseWriter, r *http.Request) error {
	id, err := requestedFolder(r)
	if err != nil {
		return err
	}
	base, err := s.loadBase(id)
	if err != nil {
		return err
	}
	_, _ = newResponseBody(w, r).Write(base.Fingerprints()) // The caller notices a lost answer.
	return nil
}

// readPossiblyAbridgedManifest is like readUploadManifest, but the manifest is abridged if the request names a base.
func (s *Store) readPossiblyAbridgedManifest(r *http.Request) (plan.Folder, manifest, error) {
	baseDigest := r.URL.Query().Get("base")
	if baseDigest == "" {
		return readUploadManifest(r)
	}
	id, err := requestedFolder(r)
	if err != nil {
		return id, manifest{}, err
	}
	base, err := s.loadBase(plan.Folder{Tree: id.Tree, Digest: baseDigest})
	if err != nil {
		return id, manifest{}, err
	}
	m, err := readAbridgedManifest(r.Body, id, base)
	return id, m, err
}

// readAbridgedManifest is like readManifest for an abridged manifest. base is the folder that the upload replaces.
func readAbridgedManifest(r io.Reader, f plan.Folder, base *folder.Manifest) (manifest, error) {
	abridged, err := io.ReadAll(io.LimitReader(r, folder.MaxManifestBytes+1))
	if err != nil {
		return manifest{}, err
	}
	m, err := folder.DecodeAbridged(abridged, base)
	if err != nil {
		return manifest{}, errorf(ErrBadInput, "%v", err)
	}
	if err := checkManifest(m, f); err != nil {
		return manifest{}, err
	}
	m.KeepUnchangedTimes(base)
	encoded, err := m.Encode()
	if err != nil {
		return manifest{}, errorf(ErrBadInput, "%v", err)
	}
	return manifest{Manifest: m, encoded: encoded}, nil
}
