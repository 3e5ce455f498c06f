package api_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/leader"
	"github.com/selfware/selfware/internal/remote/upload"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// filesWorld is a world whose nodes have real stores and coordinators, and a folder with a build.
type filesWorld struct {
	*world
	stores  map[string]*memberStore // by node id
	dir     string
	term    uint64
	endTerm func()
}

// memberStore is the store and the coordinator of a member.
type memberStore struct {
	*member
	all         map[string]*memberStore
	dir         string
	listener    *httptest.Server
	coordinator *leader.Coordinator
	full        atomic.Bool // the disk has no room
	// emptyDisk, if it is set, is the disk without the store's files.
	emptyDisk atomic.Pointer[store.Disk]
}

func newFilesWorld(t *testing.T, n int) *filesWorld {
	t.Helper()
	w := &filesWorld{stores: make(map[string]*memberStore), dir: t.TempDir(), endTerm: func() {}}
	w.world = newEmptyWorld(t, n, func(cfg *setup) {
		s := startMemberStore(t, cfg.member, w.stores)
		w.stores[cfg.Self.ID], cfg.Shipping = s, s.coordinator
	})
	w.createCluster(fsm.MaxLevel)
	w.elect(w.nodes[0])
	t.Cleanup(func() { w.endTerm() })
	w.write("build/api", []byte("#!/bin/sh\n"))
	return w
}

func startMemberStore(t *testing.T, m *member, all map[string]*memberStore) *memberStore {
	s := &memberStore{member: m, all: all, dir: filepath.Join(t.TempDir(), "store")}
	running := must(store.New(store.Config{Dir: s.dir, ClusterID: "test", NodeID: m.self.ID, Node: s, Arch: "amd64", MeasureDisk: s.measureDisk}))(t)
	s.listener = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		store.SetCaller(r.Header, store.Caller{ID: m.self.ID})
		running.ServeHTTP(w, r)
	}))
	local := store.NewClient(func(ctx context.Context) (net.Conn, error) { return s.DialStore(ctx, plan.Peer{ID: m.self.ID}) })
	s.coordinator = leader.New(leader.Config{NodeID: m.self.ID, Cluster: s, Local: local, Dial: s.DialStore})
	var run sync.WaitGroup
	run.Go(func() { _ = running.Run(t.Context()) })
	t.Cleanup(func() {
		run.Wait()
		local.Close()
		s.listener.Close()
		if err := folder.RemoveAll(s.dir); err != nil {
			t.Error(err)
		}
	})
	return s
}

func (s *memberStore) measureDisk() (store.Disk, error) {
	if disk := s.emptyDisk.Load(); disk != nil {
		return s.subtractFiles(*disk), nil
	}
	if s.full.Load() {
		return store.Disk{Size: 1 << 40}, nil
	}
	return store.Disk{Size: 1 << 40, Free: 1 << 39}, nil
}

func (s *memberStore) DialStore(ctx context.Context, peer plan.Peer) (net.Conn, error) {
	other := s.all[peer.ID]
	other.mu.Lock()
	down := other.down
	other.mu.Unlock()
	if down {
		return nil, errors.New("connection refused")
	}
	return new(net.Dialer).DialContext(ctx, "tcp", other.listener.Listener.Addr().String())
}

func (s *memberStore) VolumesOfCommands(context.Context) ([]string, error) { return nil, nil }

func (s *memberStore) FoldersInUse(context.Context) ([]string, error) { return nil, nil }

func (s *memberStore) Freeze(context.Context, []string, time.Duration) (func() bool, error) {
	return func() bool { return true }, nil
}

func (s *memberStore) FindImageLacks(context.Context) (plan.ImageLacks, error) {
	return plan.ImageLacks{}, nil
}

func (s *memberStore) CanStart(context.Context, *tree.Program) error { return nil }

func (s *memberStore) Servers() (servers []raft.Server) {
	for _, p := range s.w.peers() {
		servers = append(servers, raft.Server{ID: raft.ServerID(p.ID), Address: raft.ServerAddress(p.Address)})
	}
	return servers
}

// elect makes a node the leader, and runs its coordinator.
func (w *filesWorld) elect(m *member) {
	w.lead(nil)
	w.endTerm()
	w.term++
	ctx, cancel := context.WithCancel(context.Background())
	coordinator := w.stores[m.self.ID].coordinator
	var term sync.WaitGroup
	term.Go(coordinator.BeginTerm(ctx, w.term))
	w.endTerm = func() { cancel(); term.Wait() }
	m.set(func() {
		m.after = func(fsm.Result) error {
			m.machine.View(func(v fsm.View) { coordinator.NoteChangedPaths(v.TreeNames()) })
			return nil
		}
	})
	w.lead(m)
}

// addVolume imports an empty volume between two terms of the first node. A coordinator would abort that import, because it
// gets no archive.
func (w *filesWorld) addVolume(name, node string) {
	w.t.Helper()
	w.endTerm()
	w.world.addVolume(name, node)
	w.elect(w.nodes[0])
}

// write writes an executable file below w.dir.
func (w *filesWorld) write(name string, data []byte) {
	w.t.Helper()
	path := filepath.Join(w.dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, data, 0o755)); err != nil {
		w.t.Fatal(err)
	}
}

// blocksOfNoise returns blocks that all differ, and do not compress.
func blocksOfNoise(count int) []byte {
	data := make([]byte, count*folder.BlockSize)
	_, _ = rand.NewChaCha8([32]byte{byte(count)}).Read(data)
	return data
}

const shippedShop = "name: shop\nupdate: none\nchildren: [{id: api, files: ./build, run: ./api}]\n"

func (w *filesWorld) file(text string) upload.File {
	return upload.File{Path: filepath.Join(w.dir, "shop.yaml"), Text: text}
}

// client returns a client of the last node, which forwards requests unless it leads.
func (w *filesWorld) client() *client.Client { return w.nodes[len(w.nodes)-1].client(w.t) }

func (w *filesWorld) apply(text string, opts upload.Options) (apitype.Done, upload.Result, error) {
	return upload.Apply(w.t.Context(), w.client(), w.file(text), opts)
}

func (w *filesWorld) mustApply(text string) (apitype.Done, upload.Result) {
	w.t.Helper()
	done, result, err := w.apply(text, upload.Options{})
	if err != nil {
		w.t.Fatal(err)
	}
	return done, result
}

// digest returns the digest of the first folder of shop.
func (w *filesWorld) digest() string {
	w.t.Helper()
	return must(upload.Remote{Client: w.client(), Tree: "shop"}.Describe(w.t.Context()))(w.t).Current[0].Digest
}

// holders counts the nodes that have a folder of shop on their disk.
func (w *filesWorld) holders(digest string) (count int) {
	for _, s := range w.stores {
		if _, err := os.Stat(filepath.Join(s.dir, "files", "shop", digest[len("sha256:"):])); err == nil {
			count++
		}
	}
	return count
}
