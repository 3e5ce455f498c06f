package simtest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/leader"
	"github.com/selfware/selfware/internal/storage/folder"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/wire/plan"
	"github.com/selfware/selfware/tree"
)

// This file gives the machines real stores in temporary folders, and checks P21.

// machineStore is the part of a machine's store that outlasts its processes.
type machineStore struct {
	hang     gate         // requests to the store wait while it is shut
	full     atomic.Bool  // its disk has no space
	capacity atomic.Int64 // if it is not 0, the number of builds that its disk holds
	requests atomic.Int64
	closed   chan struct{} // closed when the last store has unlocked its folder; nil before the first
}

// shipped is what the user knows about the folders of the cluster.
type shipped struct {
	root string // has a folder for the store of each node id

	mu sync.Mutex
	// retained has the folders of the acknowledged applies, with the content of their one file.
	retained map[plan.Folder]string
	// voterChanges counts the configurations that were checked while there were folders.
	voterChanges      int
	lastConfiguration uint64
}

func newShipped(s *sim) *shipped {
	f := &shipped{root: s.t.TempDir(), retained: make(map[plan.Folder]string)}
	s.t.Cleanup(func() {
		if err := folder.RemoveAll(f.root); err != nil {
			s.t.Error(err)
		}
	})
	return f
}

func (f *shipped) storeDir(id string) string { return filepath.Join(f.root, id) }

// storeHost is store.Node for a process. Simulated children use no folders, and every node can start them.
type storeHost struct{ p *process }

func (h storeHost) DialStore(ctx context.Context, peer plan.Peer) (net.Conn, error) {
	if peer.ID == h.p.m.id { // a real node reaches its own store without an address
		peer.Address = h.p.self().Address
	}
	return h.p.node.DialStore(ctx, peer.ID, peer.Address)
}

func (storeHost) VolumesOfCommands(context.Context) ([]string, error) { return nil, nil }

func (storeHost) FoldersInUse(context.Context) ([]string, error) { return nil, nil }

func (storeHost) Freeze(context.Context, []string, time.Duration) (func() bool, error) {
	return func() bool { return true }, nil
}

func (storeHost) FindImageLacks(context.Context) (plan.ImageLacks, error) {
	return plan.ImageLacks{}, nil
}

func (storeHost) CanStart(context.Context, *tree.Program) error { return nil }

type callerKey struct{}

// runStore starts the store and the coordinator of a process. Both end with ctx.
func (p *process) runStore(ctx context.Context) {
	m, s := p.m, p.m.s
	if m.store.closed != nil {
		<-m.store.closed
	}
	log := s.log.With("node", m.name+"."+p.boot)
	st, err := store.New(store.Config{
		Dir: s.shipped.storeDir(m.id), ClusterID: m.cluster, NodeID: m.id, Node: storeHost{p}, AllowTmpfs: true, Log: log,
		MeasureDisk: func() (store.Disk, error) {
			if m.store.capacity.Load() > 0 {
				return m.measureSmallDisk(), nil
			}
			if m.store.full.Load() {
				return store.Disk{Size: 100 << 30}, nil
			}
			return store.Disk{Size: 100 << 30, Free: 50 << 30}, nil
		},
	})
	if err != nil {
		s.t.Fatal(err)
	}
	server := &http.Server{
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			return context.WithValue(ctx, callerKey{}, c.(*mux.Conn).Peer())
		},
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			m.store.requests.Add(1)
			m.store.hang.wait()
			store.SetCaller(r.Header, store.Caller{ID: r.Context().Value(callerKey{}).(string)})
			eraseNothing := func(_ context.Context, erasures []plan.Erasure) plan.ErasureReport { // simulated children have no logs
				return plan.ReportErasures(erasures, func(plan.Erasure) error { return nil })
			}
			if !store.AnswerLogErasure(w, r, eraseNothing) {
				st.ServeHTTP(w, r)
			}
		}),
	}
	self := plan.Peer{ID: m.id, Address: p.self().Address}
	local := store.NewClient(func(ctx context.Context) (net.Conn, error) { return storeHost{p}.DialStore(ctx, self) })
	p.shipping = leader.New(leader.Config{NodeID: m.id, ClusterID: m.cluster, Cluster: dropChecker{p.node, s}, Local: local, Dial: storeHost{p}.DialStore, Log: log})
	p.node.SetShipping(p.shipping)
	listener, closed := p.node.StoreListener(), make(chan struct{})
	m.store.closed = closed
	s.wg.Go(func() { _ = server.Serve(listener) }) // it ends with the cluster port
	s.wg.Go(func() {
		defer close(closed)
		p.ended("store", st.Run(ctx))
		server.Close()
		local.Close()
	})
}

// build is a folder on the user's machine, with one small file.
type build struct {
	plan.Folder
	content, dir string
	manifest     *folder.Manifest
}

const builtFile = "program"

func (s *sim) newBuild(content string) build {
	b := build{content: content, dir: s.t.TempDir()}
	err := os.WriteFile(filepath.Join(b.dir, builtFile), []byte(content), 0o755)
	if err == nil {
		b.manifest, _, err = folder.Scan(s.t.Context(), b.dir, nil)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	b.Folder = plan.Folder{Tree: "shop", Digest: b.manifest.Digest()}
	return b
}

// spec returns a tree with one worker, which runs the build.
func (b build) spec() *tree.Spec {
	spec := flatTree(b.Tree, tree.OneForOne, 1)
	spec.Children[0].Program.Files = []tree.Files{{Digest: b.Digest}}
	return &spec
}

func (b build) upload(ctx context.Context, to *store.Client) error {
	encoded, err := b.manifest.Encode()
	if err != nil {
		return err
	}
	upload, err := to.BeginUpload(ctx, b.Folder, "", bytes.NewReader(encoded))
	if err != nil || upload.Complete {
		return err
	}
	reader, err := folder.NewReader(b.dir, b.manifest)
	if err != nil {
		return err
	}
	defer reader.Close()
	var blocks bytes.Buffer
	if err := reader.Send(ctx, &blocks, upload.Missing, folder.Smallest, nil); err != nil {
		return err
	}
	if err := to.UploadBlocks(ctx, b.Folder, &blocks); err != nil {
		return err
	}
	return to.FinishUpload(ctx, b.Folder)
}

// leadingProcess is like leader, for any goroutine.
func (s *sim) leadingProcess() (leader *process) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range s.machines {
		if p := m.p; p != nil && !p.dead.Load() && p.node.Leads() && (leader == nil || p.node.Term() > leader.node.Term()) {
			leader = p
		}
	}
	return leader
}

// tryDeploy makes one attempt to apply a spec with the files of a build, which it uploads if it has a source.
func (s *sim) tryDeploy(b build, spec *tree.Spec) error {
	p := s.leadingProcess()
	if p == nil {
		return cluster.ErrNotLeader
	}
	ctx, cancel := context.WithTimeout(s.t.Context(), 8*time.Second)
	defer cancel()
	if b.dir != "" {
		if err := b.upload(ctx, p.shipping.Local()); err != nil {
			return fmt.Errorf("upload: %w", err)
		}
	}
	return p.shipping.Propose(ctx, []*tree.Spec{spec}, func() error {
		_, err := p.node.Submit(ctx, fsm.Command{Type: fsm.TypeApplyTree, Tree: spec})
		if err == nil {
			s.shipped.mu.Lock()
			s.shipped.retained[b.Folder] = b.content
			s.shipped.mu.Unlock()
			s.checkFolders("the apply of "+b.content+" was acknowledged", p.node.Servers())
		}
		return err
	})
}

// deploy repeats tryDeploy until the apply is acknowledged.
func (s *sim) deploy(b build, spec *tree.Spec) {
	for began := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		err := s.tryDeploy(b, spec)
		if !errors.Is(err, cluster.ErrNotLeader) {
			s.notef("user: deploy %s: %v", b.content, err)
		}
		if err == nil {
			return
		}
		if time.Since(began) > time.Minute {
			s.failf("cannot deploy %s: %v", b.content, err)
			return
		}
	}
}

// hasOnDisk reports whether the store of a node has a folder with this content.
func (f *shipped) hasOnDisk(id string, of plan.Folder, content string) bool {
	data, err := os.ReadFile(filepath.Join(store.FilesPath(f.storeDir(id), of.Tree, of.Digest), builtFile))
	return err == nil && string(data) == content
}

// checkFolders checks that a majority of the voters has each retained folder on disk (P21).
func (s *sim) checkFolders(when string, servers []raft.Server) {
	voters := slices.DeleteFunc(slices.Clone(servers), func(server raft.Server) bool { return server.Suffrage != raft.Voter })
	s.shipped.mu.Lock()
	defer s.shipped.mu.Unlock()
	for f, content := range s.shipped.retained {
		var holders []raft.ServerID
		for _, voter := range voters {
			if s.shipped.hasOnDisk(string(voter.ID), f, content) {
				holders = append(holders, voter.ID)
			}
		}
		if 2*len(holders) <= len(voters) {
			s.failf("P21: when %s, the folder %s was only on %v, of %d voters", when, content, holders, len(voters))
		}
	}
}

// checkNewVoters runs checkFolders when the first disk stores a new configuration of raft.
func (s *sim) checkNewVoters(logs []*raft.Log) {
	for _, entry := range logs {
		if s.shipped == nil || entry.Type != raft.LogConfiguration {
			continue
		}
		s.shipped.mu.Lock()
		isNew := entry.Index > s.shipped.lastConfiguration
		s.shipped.lastConfiguration = max(s.shipped.lastConfiguration, entry.Index)
		if isNew && len(s.shipped.retained) > 0 {
			s.shipped.voterChanges++
		}
		s.shipped.mu.Unlock()
		if isNew {
			s.checkFolders("the voters changed", raft.DecodeConfiguration(entry.Data).Servers)
		}
	}
}
