package volume

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/wire/plan"
)

// stallTimeout is how long the source may send nothing, not even a keep-alive.
const stallTimeout = 5 * time.Second

var errStalled = errors.New("it does not answer")

// linkError is a failure to reach the source of a move. Another attempt may succeed. It does not wrap its cause, so
// that no reader takes it for the end of its input.
type linkError string

func (e linkError) Error() string { return string(e) }

// sourceClient calls the source of a move.
type sourceClient struct {
	job *job
	// lastAnswer is when the source last sent something.
	lastAnswer time.Time
}

// remoteScan is a manifest that the source has made.
type remoteScan struct {
	volume, id string
	final      bool
	peer       plan.Peer
	record     ownerRecord
	content    *contentRecord // of a move
	instant    plan.Instant   // of the last pass of a backup
	manifest   *folder.Manifest
	index      *folder.Index
	allocated  []string // the files that must have no holes
}

// fetchManifest returns what this node will keep of the volume as it is now.
func (s *sourceClient) fetchManifest(ctx context.Context, name string, final bool) (remoteScan, error) {
	scan := remoteScan{volume: name, id: rand.Text(), final: final, peer: s.peer()}
	stream, err := s.sendRequest(ctx, "manifest", scan, nil)
	if err != nil {
		return scan, err
	}
	defer stream.Close()
	encoded, err := io.ReadAll(io.LimitReader(stream, maxRecordBytes+folder.MaxManifestBytes+1))
	if err != nil {
		return scan, err
	}
	var header scanHeader
	line, encoded, _ := bytes.Cut(encoded, []byte("\n"))
	if len(line) > maxRecordBytes || json.Unmarshal(line, &header) != nil {
		return scan, errors.New("the source has sent an invalid record of the volume's owners")
	}
	scan.record, scan.instant = header.ownerRecord, header.Instant
	scan.manifest, err = folder.Decode(encoded)
	if err != nil {
		return scan, err
	}
	if s.job.transfer.Kind == plan.Move {
		scan.allocated, scan.content = listFilesAt(scan.manifest, header.Allocated), header.FirstContent
	}
	scan.keepAllowed(os.Geteuid(), os.Getegid())
	scan.index = folder.NewIndex(scan.manifest)
	return scan, nil
}

// keepAllowed removes what a process of this user and group cannot write, and what a worker node may not send. The role
// of the source is from the leader's plan, so the source cannot choose it.
func (scan *remoteScan) keepAllowed(uid, gid int) {
	if scan.peer.Worker || uid != 0 {
		removeEntries(scan.manifest, folder.Kind.IsDevice)
		scan.record.dropPrivileges()
	}
	for i := range scan.manifest.Entries {
		e := &scan.manifest.Entries[i]
		keepSettable(e, uid, gid)
		if scan.peer.Worker {
			dropPrivileges(e)
		}
	}
}

func (s *sourceClient) fetchBlocks(ctx context.Context, scan remoteScan, blocks folder.BlockSet) (io.ReadCloser, error) {
	body, err := blocks.MarshalBinary()
	if err != nil {
		return nil, err
	}
	return s.sendRequest(ctx, "blocks", scan, body)
}

// peer returns the source with its latest address.
func (s *sourceClient) peer() plan.Peer {
	if t, exists := findTransfer(s.job.m.currentPlan().Incoming, s.job.transfer.Generation); exists {
		return t.Peer
	}
	return s.job.transfer.Peer
}

// sendRequest sends a request on a new connection, and returns the data of the response's frames.
func (s *sourceClient) sendRequest(ctx context.Context, operation string, scan remoteScan, body []byte) (io.ReadCloser, error) {
	r := &response{source: s, peer: scan.peer}
	r.ctx, r.cancel = context.WithCancelCause(ctx)
	r.watchdog = time.AfterFunc(stallTimeout, func() { r.cancel(errStalled) })
	defer r.watchdog.Stop()
	client := &http.Client{Transport: &http.Transport{
		DisableKeepAlives: true, DisableCompression: true,
		DialContext: func(context.Context, string, string) (net.Conn, error) { return s.job.m.cfg.Dial(r.ctx, r.peer) },
	}}
	address := fmt.Sprintf("%s&scan=%s&final=%t", addressOf("http://store", operation, scan.volume, s.job.transfer.Generation), scan.id, scan.final)
	var err error
	r.body, err = callStore(r.ctx, client, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		defer r.cancel(nil)
		return nil, r.describeError(err)
	}
	return &describedReader{ReadCloser: &frameReader{ReadCloser: r}, describe: r.describeError}, nil
}

// response is the body of a response. A read fails if the source stalls; time between reads does not count.
type response struct {
	source   *sourceClient
	peer     plan.Peer
	ctx      context.Context
	cancel   context.CancelCauseFunc
	watchdog *time.Timer
	body     io.ReadCloser
}

func (r *response) Read(p []byte) (int, error) {
	r.watchdog.Reset(stallTimeout)
	defer r.watchdog.Stop()
	n, err := r.body.Read(p)
	if n > 0 {
		r.source.lastAnswer = time.Now()
	}
	return n, err
}

func (r *response) Close() error {
	r.cancel(nil)
	return r.body.Close()
}

// describeError names the source in an error. The result is a linkError unless the source has refused.
func (r *response) describeError(err error) error {
	if _, refused := errors.AsType[refusal](err); refused {
		return fmt.Errorf("on %s: %w", r.peer.Name, err)
	}
	if r.ctx.Err() != nil {
		err = context.Cause(r.ctx)
	}
	return linkError(fmt.Sprintf("cannot copy from %s: %v", r.peer.Name, err))
}

// describedReader passes its errors, other than the end of its input, through describe.
type describedReader struct {
	io.ReadCloser
	describe func(error) error
}

func (d *describedReader) Read(p []byte) (int, error) {
	n, err := d.ReadCloser.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = d.describe(err)
	}
	return n, err
}
