package upload

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/storage/fileapi"
	"github.com/selfware/selfware/internal/storage/folder"
)

const (
	// batchBlocks is the number of blocks in one request: 64 MiB.
	batchBlocks = 1024
	// stallTimeout ends a request in which no block could be sent for this long, so that it is retried.
	stallTimeout = 2 * time.Minute
	// fetchStallTimeout is how long to wait for nodes whose fetches make no progress.
	fetchStallTimeout = 10 * time.Minute
)

// Folder is a folder on this machine that can be uploaded.
type Folder struct {
	// Name is the folder's name in messages.
	Name   string
	Digest string
	// Base is the digest of the folder that this one replaces in the current revision, or "".
	Base string
	// Open returns the manifest. It is a function so that not all manifests of a backup are in memory at once.
	Open func() (*folder.Manifest, error)
	// ReadBlock returns the verified block with a hash. It may use buf.
	ReadBlock func(hash folder.Hash, buf []byte) ([]byte, error)
	// Present is set if the cluster has reported that it has the folder. It is then uploaded only after an attempt has failed.
	Present bool
}

// Delivery is what must reach the cluster for one tree.
type Delivery struct {
	Tree    string
	Folders []Folder
	Stage   fileapi.FilesToStage
}

// Result describes deliveries that are complete.
type Result struct {
	// Sent is the size of the blocks that were uploaded, before compression. Wire is the size of their streams.
	Sent, Wire int64
	// Failures says, for each node that could not fetch its folders, why not.
	Failures []string
}

// sender carries out deliveries.
type sender struct {
	client   *client.Client
	progress func(waitingFor string)
	result   Result
	// missing has the number of blocks that the leader lacked at the last attempt. advances counts how often such a
	// number has fallen, which is progress for Retry.
	missing  map[folderKey]int
	advances int
}

// folderKey identifies a folder in the cluster.
type folderKey struct{ tree, digest string }

// Deliver uploads folders, waits until the nodes have fetched them, and then calls submit, which may be nil. If submit
// fails with a temporary error of the API, all that is repeated. progress is called with what Deliver is waiting for.
func Deliver(ctx context.Context, cl *client.Client, all []Delivery, progress func(waitingFor string), submit func() error) (Result, error) {
	s := &sender{client: cl, progress: progress, missing: make(map[folderKey]int)}
	first := true
	err := Retry(ctx, func() (bool, error) {
		before := s.advances
		err := s.deliverOnce(ctx, all, first)
		first = false
		if err == nil && submit != nil {
			err = markTemporary(submit())
		}
		return s.advances > before, err
	})
	return s.result, err
}

// markTemporary makes Retry repeat a write that may succeed later. The write must have an idempotency key.
func markTemporary(err error) error {
	if hasCode(err, apitype.CodeBusy) || hasCode(err, apitype.CodeNoLeader) || client.Uncertain(err) && !hasCode(err, apitype.CodeInternal) {
		return &temporaryError{err.Error(), err}
	}
	return err
}

// deliverOnce is one attempt of Deliver, without submit. If trustPresent is set, it skips the folders that are Present.
func (s *sender) deliverOnce(ctx context.Context, all []Delivery, trustPresent bool) error {
	if _, err := s.uploadAll(ctx, all, trustPresent); err != nil {
		return err
	}
	s.result.Failures = nil
	for _, d := range all {
		refusal := s.awaitNodes(ctx, d)
		if refusal == nil {
			continue
		}
		if !hasCode(refusal, apitype.CodeRefused) {
			return refusal
		}
		// The only node that had a folder may have failed since the upload.
		uploaded, err := s.uploadAll(ctx, all, false)
		switch {
		case err != nil:
			return err
		case uploaded:
			return &temporaryError{refusal.Error(), refusal}
		}
		return refusal
	}
	return nil
}

// uploadAll uploads all folders to the leader, and reports whether it lacked any.
func (s *sender) uploadAll(ctx context.Context, all []Delivery, trustPresent bool) (lacked bool, err error) {
	for _, d := range all {
		for _, f := range d.Folders {
			if f.Present && trustPresent {
				continue
			}
			had, err := s.uploadFolder(ctx, Remote{s.client, d.Tree}, f)
			if err != nil {
				return false, fmt.Errorf("cannot upload %s: %w", f.Name, err)
			}
			lacked = lacked || !had
		}
	}
	return lacked, nil
}

// uploadFolder sends the blocks that the leader lacks. had is true if the leader had the folder already.
func (s *sender) uploadFolder(ctx context.Context, r Remote, f Folder) (had bool, err error) {
	s.progress("the leader to compare " + f.Name + " with the files that it has")
	manifest, err := f.Open()
	if err != nil {
		return false, err
	}
	missing, err := r.beginUpload(ctx, f, manifest)
	if err != nil || missing.Complete {
		return true, err
	}
	key := folderKey{r.Tree, f.Digest}
	if missing.Blocks.Len() < s.missing[key] {
		s.advances++
	}
	s.missing[key] = missing.Blocks.Len()
	index := folder.NewIndex(manifest)
	done, total := int64(0), index.Bytes(missing.Blocks)
	for batch := range missing.Blocks.Batches(batchBlocks) {
		err := s.sendBatch(ctx, r, f, index, batch, func(bytes int) {
			done += int64(bytes)
			s.result.Sent += int64(bytes)
			s.progress(fmt.Sprintf("the upload of %s: %s of %s", f.Name, textutil.Bytes(done), textutil.Bytes(total)))
		})
		if err != nil {
			return false, err
		}
	}
	s.progress("the leader to store " + f.Name)
	_, err = requestJSON[apitype.Done](ctx, r, request{method: http.MethodPost, route: "/" + f.Digest + "/finish"})
	return false, err
}

// sendBatch sends blocks in one request, and calls sent with the length of each.
func (s *sender) sendBatch(ctx context.Context, r Remote, f Folder, index *folder.Index, batch folder.BlockSet, sent func(bytes int)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stalled := time.AfterFunc(stallTimeout, cancel)
	defer stalled.Stop()
	body, pipe := io.Pipe()
	var readErr error
	var writing sync.WaitGroup
	writing.Go(func() {
		readErr = writeBlocks(countingWriter{pipe, &s.result.Wire}, f, index, batch, func(bytes int) {
			stalled.Reset(stallTimeout)
			sent(bytes)
		})
		pipe.CloseWithError(readErr)
	})
	_, err := requestJSON[apitype.Done](ctx, r, request{method: http.MethodPost, route: "/" + f.Digest + "/blocks", contentType: binaryType, body: body})
	body.Close()
	writing.Wait()
	if readErr != nil && !errors.Is(readErr, io.ErrClosedPipe) {
		return readErr
	}
	return err
}

func writeBlocks(w io.Writer, f Folder, index *folder.Index, set folder.BlockSet, written func(bytes int)) error {
	stream, buf := folder.NewEncoder(w, folder.Fastest), make([]byte, folder.BlockSize)
	for number := range set.All() {
		if number >= index.Len() {
			return fmt.Errorf("the leader asks for block %d: %w", number, folder.ErrUnknownBlock)
		}
		data, err := f.ReadBlock(index.Block(number).Hash, buf)
		if err != nil {
			return err
		}
		if err := stream.Write(number, data); err != nil {
			return err
		}
		written(len(data))
	}
	return stream.Close()
}

// countingWriter adds the number of bytes written to a counter.
type countingWriter struct {
	io.Writer
	count *int64
}

// Write implements io.Writer.
func (w countingWriter) Write(p []byte) (int, error) {
	n, err := w.Writer.Write(p)
	*w.count += int64(n)
	return n, err
}

// awaitNodes waits until enough nodes have the folders of a delivery.
func (s *sender) awaitNodes(ctx context.Context, d Delivery) error {
	last, changed := "", time.Now()
	for time.Since(changed) < fetchStallTimeout {
		// The leader holds its answer back for a moment, unless the nodes are ready.
		p, err := requestJSON[fileapi.StageProgress](ctx, Remote{s.client, d.Tree}, newJSONRequest("/stage", d.Stage))
		if err != nil {
			return err
		}
		if p.Ready {
			s.recordFailures(d.Tree, p.Nodes)
			return nil
		}
		if state := fmt.Sprint(p.Nodes); state != last {
			last, changed = state, time.Now()
		}
		s.progress(describeFetches(d.Tree, p.Nodes))
	}
	return fmt.Errorf("the nodes have made no progress with the files of %s for %s; see `selfware-node status`", d.Tree, textutil.Duration(fetchStallTimeout))
}

func (s *sender) recordFailures(treeName string, nodes []fileapi.FetchingNode) {
	for _, n := range nodes {
		if n.Missing > 0 && n.Failed != "" {
			s.result.Failures = append(s.result.Failures, fmt.Sprintf("node %s does not have the files of %s yet: %s", n.Name, treeName, n.Failed))
		}
	}
}

func describeFetches(treeName string, nodes []fileapi.FetchingNode) string {
	var names []string
	var done, total int64
	for _, n := range nodes {
		if n.Missing > 0 && n.Failed == "" {
			names, done, total = append(names, n.Name), done+n.Done, total+n.Total
		}
	}
	switch {
	case len(names) == 0:
		return "the voters to confirm the files of " + treeName
	case total == 0:
		return fmt.Sprintf("%s to fetch the files of %s", listNames(names), treeName)
	}
	return fmt.Sprintf("%s to fetch the files of %s: %s of %s", listNames(names), treeName, textutil.Bytes(done), textutil.Bytes(total))
}

// listNames joins the first few names.
func listNames(names []string) string {
	const most = 4
	if len(names) > most {
		names = append(names[:most:most], fmt.Sprintf("%d more", len(names)-most))
	}
	return textutil.AndList(names)
}
