package volume

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"time"

	"github.com/selfware/selfware/internal/base/linux"
	"github.com/selfware/selfware/internal/wire/plan"
)

// archiveTimeout is how long an import waits for its archive to begin.
const archiveTimeout = 2 * time.Minute

// archive is the body of an import request, which the handler lends to the job.
type archive struct {
	body io.Reader
	// interrupt makes a read of the body return.
	interrupt func()
}

// serveImport hands an archive to its job, and answers when the job is Ready or has failed.
func (m *Manager) serveImport(w http.ResponseWriter, r request) error {
	control := http.NewResponseController(w)
	_ = control.EnableFullDuplex() // a refusal must not wait for more of the archive
	w.Header().Set("Connection", "close")
	ctx, cancel := context.WithTimeout(r.Context(), planTimeout)
	defer cancel()
	var j *job
	planned := m.waitUntil(ctx, func() bool {
		j = m.jobs[r.generation]
		return j != nil && j.transfer.Kind == plan.Import
	})
	if !planned {
		return errNotPlanned
	}
	taken := false
	select {
	case j.archives <- &archive{body: r.Body, interrupt: func() { _ = control.SetReadDeadline(time.Now()) }}:
		taken = true
		<-j.ended
	case <-j.ended:
	case <-ctx.Done():
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case taken && j.report.Ready:
		return nil
	case j.ctx.Err() != nil:
		return errors.New("the import was aborted, or the node's store is stopping")
	case j.report.Failed != "":
		return errors.New(j.report.Failed)
	}
	return errors.New("the import already has an archive")
}

// receiveArchive waits for the archive of an import, unpacks it and syncs it.
func (j *job) receiveArchive(v plan.Volume) error {
	if _, err := os.Lstat(j.dir(v)); !errors.Is(err, fs.ErrNotExist) {
		if err := j.m.discardCopy(j.dir(v)); err != nil { // left by an interrupted attempt
			return err
		}
	}
	var a *archive
	select {
	case a = <-j.archives:
	case <-time.After(archiveTimeout):
		return errors.New("the archive did not arrive")
	case <-j.ctx.Done():
		return j.ctx.Err()
	}
	defer context.AfterFunc(j.ctx, a.interrupt)()
	j.updateReport(func(r *plan.TransferReport) { r.Pass = 1 })
	if err := j.makeFolders([]plan.Volume{v}); err != nil {
		return err
	}
	writes, err := linux.WatchWrites(j.dataDir(v), 0)
	if err != nil {
		return err
	}
	defer writes.Close()
	j.m.cfg.InBackground(func() { err = unpack(j.ctx, j.dataDir(v), a.body, j.m.cfg.Free, j.addProgress) })
	if err != nil {
		return err
	}
	if err := j.m.syncData(writes, nil); err != nil {
		return fmt.Errorf("%w: %w", errSync, err)
	}
	return nil
}
