package store

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/plan"
)

// permissionWait is how long a worker node's request waits for a plan that allows it. The leader sends plans to all
// nodes at once, so the worker node may get its plan first.
const permissionWait = 2 * time.Second

// maxDiscardedBody is how much of a failed request is still read. A caller that is interrupted while it writes would see
// a broken connection instead of the error.
const maxDiscardedBody = 128 << 20

// ServeHTTP serves the routes that a Client calls. The server must set no time limits on reading and writing.
func (s *Store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if !s.beginRequest() {
		WriteError(w, errStopping)
		return
	}
	defer s.tasks.Done()
	r, endRequest := endWithStore(s.running, w, r)
	defer endRequest()
	caller, err := authorizeRoute(r)
	if err != nil {
		WriteError(w, err)
		return
	}
	if strings.HasPrefix(r.URL.Path, volume.Prefix) {
		s.volumeHandler.ServeHTTP(w, r)
		return
	}
	r.Body = newRequestBody(w, r)
	err = s.runWithPriority(isUrgent(r), func() error { return s.serveRoute(w, r, caller) })
	if err != nil {
		_, _ = io.CopyN(io.Discard, r.Body, maxDiscardedBody)
		WriteError(w, err)
	}
}

// isUrgent reports whether a child or a caller with a time limit may be waiting for the answer to a request.
func isUrgent(r *http.Request) bool {
	urgent := []string{pathPlan, pathPlanChanges, pathReport, pathVolumeUse, pathCommands, pathRoom, pathEraseCopies}
	return slices.Contains(urgent, r.URL.Path) || r.Header.Get(headerUrgent) != ""
}

// authorizeRoute checks that the caller may use a route at all. A worker node may only fetch files and the volumes that
// move to it, and report the use of its own volumes. The routes for that make further checks.
func authorizeRoute(r *http.Request) (Caller, error) {
	caller, err := callerOf(r)
	path := r.URL.Path
	isForWorkers := path == pathManifest || path == pathBlocks || path == pathVolumeUse || strings.HasPrefix(path, volume.Prefix)
	if err == nil && caller.Worker && !isForWorkers {
		err = errorf(ErrForbidden, "a worker node may only fetch from a store")
	}
	return caller, err
}

func (s *Store) serveRoute(w http.ResponseWriter, r *http.Request, caller Caller) error {
	if r.Method != http.MethodPost {
		return errorf(ErrBadInput, "the routes of a store take only POST")
	}
	switch r.URL.Path {
	case pathPlan, pathPlanChanges:
		return s.servePlan(w, r)
	case pathReport:
		return s.serveReport(w, r)
	case pathVolumeUse:
		return s.serveVolumeUse(r, caller)
	case pathCommands:
		return s.serveVolumesOfCommands(w, r)
	case pathEraseCopies:
		return serveErasures(w, r, s.volumes.Erase)
	case pathManifest:
		return s.serveManifest(w, r, caller)
	case pathBlocks:
		return s.serveBlocks(w, r, caller)
	case pathFingerprints:
		return s.serveFingerprints(w, r)
	case pathUploadBegin:
		return s.serveUploadBegin(w, r)
	case pathUploadPreview:
		return s.serveUploadPreview(w, r)
	case pathUploadBlocks:
		return s.serveUploadBlocks(r)
	case pathRoom:
		return s.serveRoom(w, r)
	case pathUploadDiscard:
		return s.serveDiscard(r)
	case pathUploadFinish:
		return s.serveUploadFinish(r)
	}
	return errorf(ErrNotFound, "this store has no route %q", r.URL.Path)
}

// requestedFolder is the reverse of folderPath.
func requestedFolder(r *http.Request) (plan.Folder, error) {
	query := r.URL.Query()
	id := plan.Folder{Tree: query.Get("tree"), Digest: query.Get("digest")}
	return id, checkFolderName(id)
}

// holdForReading holds the complete folder that a request names, if the caller may read it. A damaged folder may be read
// too, because every block is verified before it is sent.
func (s *Store) holdForReading(r *http.Request, caller Caller) (*folderState, error) {
	id, err := requestedFolder(r)
	if err != nil {
		return nil, err
	}
	isAllowed := func() bool {
		f := s.folders[id]
		return f != nil && f.wanted != nil && slices.Contains(f.wanted.Workers, caller.ID)
	}
	if caller.Worker && !s.awaitState(r.Context(), permissionWait, isAllowed) {
		return nil, errorf(ErrForbidden, "this worker node may not fetch %s", describeFolder(id))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.folders[id]
	if f == nil || !f.complete || f.removing {
		return nil, errorf(ErrNotFound, "this node does not have %s", describeFolder(id))
	}
	f.holds++
	return f, nil
}

func (s *Store) serveManifest(w http.ResponseWriter, r *http.Request, caller Caller) error {
	f, err := s.holdForReading(r, caller)
	if err != nil {
		return err
	}
	defer s.releaseFolder(f)
	m, _, err := s.loadManifestOf(f)
	if err != nil {
		return unreadableError(f.id, err)
	}
	_, _ = newResponseBody(w, r).Write(m.encoded) // The caller notices a lost answer.
	return nil
}

func (s *Store) serveBlocks(w http.ResponseWriter, r *http.Request, caller Caller) error {
	f, err := s.holdForReading(r, caller)
	if err != nil {
		return err
	}
	defer s.releaseFolder(f)
	set, err := readMessage[folder.BlockSet](r.Body)
	if err != nil {
		return err
	}
	source, err := s.openForReading(f)
	if err != nil {
		return unreadableError(f.id, err)
	}
	defer source.Close()
	for number := range set.All() {
		if number >= source.Index().Len() {
			return errorf(ErrBadInput, "%s have no block %d", describeFolder(f.id), number)
		}
	}
	// After an error the stream has no end, which is how the receiver notices.
	err = source.Send(r.Context(), newResponseBody(w, r), set, folder.Fastest, nil)
	if isDamage(err) {
		s.markDamaged(f, source.copyNumber, err)
	}
	return nil
}

// unreadableError counts as ErrNotFound, because the caller should ask another node.
func unreadableError(id plan.Folder, cause error) error {
	return errorf(ErrNotFound, "this node cannot read %s: %v", describeFolder(id), cause)
}

// describeFolder names a folder in a sentence. The digest must be valid.
func describeFolder(id plan.Folder) string {
	return "the files " + id.Digest[:len(digestPrefix)+12] + " of tree " + id.Tree
}
