package store

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/volume"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

const block = folder.BlockSize

// testCluster is a set of stores that are connected by pipes. Nodes whose names begin with w are worker nodes.
type testCluster struct {
	t     *testing.T
	nodes map[string]*testNode
	seq   uint64
}

// testNode implements Node.
type testNode struct {
	c    *testCluster
	name string
	dir  string
	// client calls the store as the leader.
	client *Client
	stop   func()
	// sent counts the bytes of the streams of blocks that the node has sent, and requests counts those streams.
	sent, requests atomic.Int64
	// inBackground is the number of calls of Config.InBackground that are running.
	inBackground atomic.Int64
	// room is the space above the reserve when the store has no folders.
	room atomic.Int64
	// notRoot makes the store keep images without their owners, and copy all shipped files.
	notRoot atomic.Bool

	mu       sync.Mutex
	listener *netconn.PipeListener
	users    func() ([]string, error)
	// onSend may change or delay a piece of a stream of blocks, or end the stream. It gets the piece's offset.
	onSend func(ctx context.Context, offset int, data []byte) error
}

// inCluster runs a test on virtual time.
func inCluster(t *testing.T, names string, test func(t *testing.T, c *testCluster, n []*testNode)) {
	synctest.Test(t, func(t *testing.T) {
		c := &testCluster{t: t, nodes: make(map[string]*testNode)}
		var nodes []*testNode
		for name := range strings.FieldsSeq(names) {
			n := &testNode{c: c, name: name, dir: filepath.Join(removableDir(t), "store")}
			n.room.Store(1 << 40)
			n.client = n.clientAs("leader")
			c.nodes[name], nodes = n, append(nodes, n)
			n.start()
			t.Cleanup(func() { n.stop() })
		}
		test(t, c, nodes)
	})
}

// removableDir is t.TempDir for read-only folders.
func removableDir(t *testing.T) string {
	dir := t.TempDir()
	t.Cleanup(func() { check(t, folder.RemoveAll(dir)) })
	return dir
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err, kind error, text string) {
	t.Helper()
	if !errors.Is(err, kind) || !strings.Contains(err.Error(), text) {
		t.Fatalf("got the error %v, want %v with %q", err, kind, text)
	}
}

// passTime lets virtual time pass, and waits until all stores are idle.
func passTime(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func (n *testNode) config() Config {
	return Config{
		Dir: n.dir, ClusterID: "cluster", NodeID: n.name, Node: n, AllowTmpfs: true,
		MeasureDisk: n.measureDisk, InBackground: n.runInBackground, CanSetOwners: n.canSetOwners,
		CanProtectFiles: func() bool { return !n.notRoot.Load() },
	}
}

func (n *testNode) canSetOwners(dir string) (bool, error) {
	if n.notRoot.Load() {
		return false, nil
	}
	return folder.CanSetOwners(dir)
}

func (n *testNode) runInBackground(work func()) {
	n.inBackground.Add(1)
	defer n.inBackground.Add(-1)
	work()
}

func (n *testNode) measureDisk() (Disk, error) {
	used := volume.DiskUsage(context.Background(), filepath.Join(n.dir, filesDir))
	used += make(linkCounts).measureFreed(context.Background(), filepath.Join(n.dir, partialDir)).Bytes
	return Disk{Size: 1 << 30, Free: reserveBytes + n.room.Load() - used}, nil
}

func (n *testNode) start() {
	s, err := New(n.config())
	check(n.c.t, err)
	listener := netconn.NewPipeListener()
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id := r.RemoteAddr
		SetCaller(r.Header, Caller{ID: id, Worker: id[0] == 'w'})
		if r.URL.Path == pathBlocks {
			n.requests.Add(1)
			w = &watchedStream{ResponseWriter: w, n: n, ctx: r.Context()}
		}
		s.ServeHTTP(w, r)
	})}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = server.Serve(listener) })
	running.Go(func() {
		if err := s.Run(ctx); err != nil {
			n.c.t.Error(err)
		}
	})
	n.change(func() { n.listener = listener })
	n.stop = func() {
		cancel()
		_ = server.Close()
		running.Wait()
	}
	synctest.Wait()
}

func (n *testNode) restart() {
	n.stop()
	synctest.Wait()
	n.start()
}

func (n *testNode) change(set func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	set()
}

type watchedStream struct {
	http.ResponseWriter
	n      *testNode
	ctx    context.Context
	offset int
}

func (w *watchedStream) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *watchedStream) Write(data []byte) (int, error) {
	var onSend func(context.Context, int, []byte) error
	w.n.change(func() { onSend = w.n.onSend })
	if onSend != nil {
		if err := onSend(w.ctx, w.offset, data); err != nil {
			return 0, err
		}
	}
	w.offset += len(data)
	w.n.sent.Add(int64(len(data)))
	return w.ResponseWriter.Write(data)
}

// stallAfter makes the node's streams of blocks hang after some bytes. A negative number ends that for new streams.
func (n *testNode) stallAfter(limit int) {
	n.change(func() {
		n.onSend = func(ctx context.Context, offset int, _ []byte) error {
			if limit < 0 || offset < limit {
				return nil
			}
			<-ctx.Done()
			return ctx.Err()
		}
	})
}

// namedConn has the name of the calling node as its remote address.
type namedConn struct {
	net.Conn
	caller string
}

func (c namedConn) RemoteAddr() net.Addr { return &net.UnixAddr{Name: c.caller} }

func (n *testNode) dialAs(caller string) (net.Conn, error) {
	var listener *netconn.PipeListener
	n.change(func() { listener = n.listener })
	near, far := net.Pipe()
	if listener.Deliver(context.Background(), namedConn{Conn: far, caller: caller}) != nil {
		return nil, errors.New("connection refused")
	}
	return near, nil
}

func (n *testNode) clientAs(caller string) *Client {
	client := NewClient(func(context.Context) (net.Conn, error) { return n.dialAs(caller) })
	n.c.t.Cleanup(client.Close)
	return client
}

func (n *testNode) DialStore(_ context.Context, peer plan.Peer) (net.Conn, error) {
	return n.c.nodes[peer.ID].dialAs(n.name)
}

func (n *testNode) VolumesOfCommands(context.Context) ([]string, error) { return nil, nil }

func (n *testNode) FoldersInUse(context.Context) ([]string, error) {
	var users func() ([]string, error)
	n.change(func() { users = n.users })
	if users == nil {
		return nil, nil
	}
	return users()
}

func (n *testNode) Freeze(context.Context, []string, time.Duration) (func() bool, error) {
	return func() bool { return true }, nil
}

func (n *testNode) FindImageLacks(context.Context) (plan.ImageLacks, error) {
	return plan.ImageLacks{}, nil
}

func (n *testNode) CanStart(context.Context, *tree.Program) error { return nil }

// use sets the folders that the node's processes use.
func (n *testNode) use(all ...*testFolder) {
	var paths []string
	for _, f := range all {
		paths = append(paths, n.path(f))
	}
	n.change(func() { n.users = func() ([]string, error) { return paths, nil } })
}

func (n *testNode) path(f *testFolder) string { return FilesPath(n.dir, f.id.Tree, f.id.Digest) }

func (n *testNode) peer() plan.Peer { return plan.Peer{ID: n.name, Name: n.name} }

// follow sends a new plan, and waits until all stores are idle. No virtual time passes.
func (n *testNode) follow(folders ...plan.Wanted) {
	n.c.t.Helper()
	n.followPlan(plan.Plan{Folders: folders})
}

func (n *testNode) followPlan(p plan.Plan) {
	n.c.t.Helper()
	n.c.seq++
	p.Version = plan.Version{Term: 1, Seq: n.c.seq}
	_, err := n.client.SendPlan(n.c.t.Context(), p)
	check(n.c.t, err)
	synctest.Wait()
}

func (n *testNode) report() plan.Report {
	n.c.t.Helper()
	synctest.Wait()
	report, err := n.client.WaitReport(n.c.t.Context(), plan.Report{})
	check(n.c.t, err)
	return report
}

// wantHave checks that the node reports exactly these folders, and that their content is right.
func (n *testNode) wantHave(all ...*testFolder) {
	n.c.t.Helper()
	report := n.report()
	var want []plan.Folder
	for _, f := range all {
		want = append(want, f.id)
	}
	slices.SortFunc(want, plan.Folder.Compare)
	if !slices.Equal(report.Have, want) {
		n.c.t.Fatalf("%s has %v, want %v; fetches: %+v", n.name, report.Have, want, report.Fetches)
	}
	for _, f := range all {
		m, _, err := folder.Scan(n.c.t.Context(), n.path(f), nil)
		if err != nil || m.Digest() != f.id.Digest {
			n.c.t.Fatalf("%s has the wrong content in %v (error: %v)", n.name, f.id, err)
		}
	}
}

// onlyFetch returns the one fetch in the node's report.
func (n *testNode) onlyFetch() plan.Fetch {
	n.c.t.Helper()
	fetches := n.report().Fetches
	if len(fetches) != 1 {
		n.c.t.Fatalf("%s reports the fetches %+v, want one", n.name, fetches)
	}
	return fetches[0]
}

// wantSent checks how many blocks the node has sent since the last check.
func (n *testNode) wantSent(blocks int) {
	n.c.t.Helper()
	if got := int(n.sent.Swap(0) / block); got != blocks {
		n.c.t.Fatalf("%s sent %d blocks, want %d", n.name, got, blocks)
	}
}

// storedPaths lists what is in the store's areas for files.
func (n *testNode) storedPaths() (paths []string) {
	for _, area := range []string{filesDir, manifestsDir, partialDir, damagedDir} {
		_ = filepath.WalkDir(filepath.Join(n.dir, area), func(path string, entry fs.DirEntry, _ error) error {
			if path != filepath.Join(n.dir, area) {
				paths = append(paths, path)
			}
			return nil
		})
	}
	return paths
}

// damageBlock changes a byte in a block of the folder's data file.
func (n *testNode) damageBlock(f *testFolder, number int) {
	path := filepath.Join(n.path(f), "data")
	data, err := os.ReadFile(path)
	check(n.c.t, err)
	data[number*block]++
	check(n.c.t, errors.Join(os.Chmod(path, 0o644), os.WriteFile(path, data, 0o644)))
}

// testFolder is a folder on the machine that applies a tree.
type testFolder struct {
	t        *testing.T
	id       plan.Folder
	dir      string
	manifest *folder.Manifest
	encoded  []byte
}

// newFolder makes a folder whose file "data" has one block for each letter of content. Equal letters are equal blocks.
func newFolder(t *testing.T, treeName, content string) *testFolder {
	data := make([]byte, len(content)*block)
	for i, letter := range []byte(content) {
		_, _ = rand.NewChaCha8([32]byte{letter}).Read(data[i*block : (i+1)*block])
	}
	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, "data"), data, 0o644))
	return scanFolder(t, treeName, dir)
}

func scanFolder(t *testing.T, treeName, dir string) *testFolder {
	m, _, err := folder.Scan(t.Context(), dir, nil)
	check(t, err)
	encoded, err := m.Encode()
	check(t, err)
	return &testFolder{t: t, id: plan.Folder{Tree: treeName, Digest: m.Digest()}, dir: dir, manifest: m, encoded: encoded}
}

func (f *testFolder) from(sources ...*testNode) plan.Wanted {
	wanted := plan.Wanted{Folder: f.id}
	for _, n := range sources {
		wanted.Sources = append(wanted.Sources, n.peer())
	}
	return wanted
}

func (f *testFolder) prefetchFrom(sources ...*testNode) plan.Wanted {
	wanted := f.from(sources...)
	wanted.Prefetch = true
	return wanted
}

func blockSet(numbers ...int) (set folder.BlockSet) {
	for _, number := range numbers {
		set.Add(number)
	}
	return set
}

func (f *testFolder) streamOf(set folder.BlockSet) []byte {
	reader, err := folder.NewReader(f.dir, f.manifest)
	check(f.t, err)
	defer reader.Close()
	var stream bytes.Buffer
	check(f.t, reader.Send(f.t.Context(), &stream, set, folder.Smallest, nil))
	return stream.Bytes()
}

func (n *testNode) begin(f *testFolder) (Upload, error) {
	return n.client.BeginUpload(f.t.Context(), f.id, "", bytes.NewReader(f.encoded))
}

func (n *testNode) preview(f *testFolder) (Upload, error) {
	return n.client.PreviewUpload(f.t.Context(), f.id, bytes.NewReader(f.encoded))
}

func (n *testNode) sendBlocks(f *testFolder, set folder.BlockSet) error {
	return n.client.UploadBlocks(f.t.Context(), f.id, bytes.NewReader(f.streamOf(set)))
}

// uploadPart begins an upload and sends some blocks.
func (n *testNode) uploadPart(f *testFolder, numbers ...int) {
	f.t.Helper()
	_, err := n.begin(f)
	check(f.t, err)
	check(f.t, n.sendBlocks(f, blockSet(numbers...)))
}

// upload uploads folders, and returns the number of blocks that it had to send.
func (n *testNode) upload(all ...*testFolder) (sent int) {
	n.c.t.Helper()
	for _, f := range all {
		answer, err := n.begin(f)
		check(f.t, err)
		if !answer.Complete {
			check(f.t, n.sendBlocks(f, answer.Missing))
			check(f.t, n.client.FinishUpload(f.t.Context(), f.id))
		}
		sent += answer.Missing.Len()
	}
	return sent
}

// readBlocks reads blocks of a folder, and returns how many arrived.
func readBlocks(client *Client, f *testFolder, set folder.BlockSet) (int, error) {
	stream, err := client.Blocks(f.t.Context(), f.id, set)
	if err != nil {
		return 0, err
	}
	defer stream.Close()
	decoder, index := folder.NewDecoder(stream), folder.NewIndex(f.manifest)
	for count := 0; ; count++ {
		number, data, err := decoder.Next()
		if errors.Is(err, io.EOF) {
			return count, nil
		}
		if err != nil {
			return count, err
		}
		check(f.t, index.Verify(number, data))
	}
}

// fetchManifest returns the manifest of a folder that the store has, after checking it against the digest.
func (c *Client) fetchManifest(ctx context.Context, f plan.Folder) (*folder.Manifest, error) {
	body, err := c.EncodedManifest(ctx, f)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	m, err := readManifest(body, f)
	return m.Manifest, err
}
