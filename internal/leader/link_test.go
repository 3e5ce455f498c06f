package leader

import (
	"context"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/selfware/selfware/internal/base/netconn"
	"github.com/selfware/selfware/internal/storage/store"
	"github.com/selfware/selfware/internal/wire/plan"
)

// newBareLink returns a link without a goroutine or a store.
func newBareLink(ctx context.Context) *link {
	return newLink(&term{c: New(Config{}), ctx: ctx}, "n2")
}

func planWith(seq uint64, folders ...plan.Wanted) plan.Plan {
	return plan.Plan{Version: plan.Version{Generation: 1, Term: 1, Seq: seq}, Folders: folders}
}

func TestFolderCountsOnlyWhileNoPlanAllowsDeletingIt(t *testing.T) {
	l, a := newBareLink(t.Context()), folder("a")
	answer := func() { l.recordReport(plan.Report{Plan: l.sent.Version, Have: []plan.Folder{a}}) }
	send := func(folders ...plan.Wanted) func() {
		return func() { l.recordSending(planWith(l.sent.Version.Seq+1, folders...)) }
	}
	for i, step := range []struct {
		do   func()
		kept bool
	}{
		{send(plan.Wanted{Folder: a, Prefetch: true}), false},
		{answer, false},
		{send(plan.Wanted{Folder: a}), false},
		{answer, true},
		{send(plan.Wanted{Folder: a}, plan.Wanted{Folder: folder("b")}), true},
		{send(), false}, // it may arrive, although no answer does
		{send(plan.Wanted{Folder: a}), false},
		{answer, true},
	} {
		step.do()
		if got := l.t.statusOf("n2").kept[a]; got != step.kept {
			t.Errorf("after step %d, kept is %v", i, got)
		}
	}
}

// stillLeading confirms every leadership. A link calls no other method.
type stillLeading struct{ Cluster }

func (stillLeading) Verify(context.Context) error { return nil }

// idleNode is a node without processes.
type idleNode struct{ store.Node }

func (idleNode) FoldersInUse(context.Context) ([]string, error) { return nil, nil }

// serveStoreOnDemand returns the client of a node that has no store until a request needs one. The store runs until ctx ends.
func serveStoreOnDemand(ctx context.Context, t *testing.T, running *sync.WaitGroup, node store.Node) *store.Client {
	config := store.Config{Dir: filepath.Join(t.TempDir(), "store"), ClusterID: "c", NodeID: "n1", Node: node, AllowTmpfs: true}
	open := sync.OnceValues(func() (*store.Store, error) {
		s, err := store.New(config)
		if err == nil {
			running.Go(func() { _ = s.Run(ctx) })
		}
		return s, err
	})
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		store.SetCaller(r.Header, store.Caller{ID: "n1"})
		if !store.Exists(config.Dir) && store.AnswerWithoutStore(w, r, node, "", func() {}) {
			return
		}
		s, err := open()
		if err != nil {
			t.Error(err)
			return
		}
		s.ServeHTTP(w, r)
	})}
	listener := netconn.NewPipeListener()
	running.Go(func() { _ = server.Serve(listener) })
	context.AfterFunc(ctx, func() { server.Close() })
	return store.NewClient(func(ctx context.Context) (net.Conn, error) {
		near, far := net.Pipe()
		return near, listener.Deliver(ctx, far)
	})
}

// A node without a store holds a poll until it times out, even if a plan has created the store meanwhile.
func TestNewStoreReportsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		leader := &term{ctx: ctx, verifier: verifier{slot: make(chan struct{}, 1)}, surveySlots: make(chan struct{}, 1)}
		defer leader.wg.Wait()
		defer cancel()
		leader.c = New(Config{NodeID: "n1", Cluster: stillLeading{}, Local: serveStoreOnDemand(ctx, t, &leader.wg, idleNode{})})
		leader.localUse.Store(new(time.Now())) // the link follows the node although its plan is empty
		l := newLink(leader, "n1")
		l.setAssignment(assignment{alive: true, urgent: true})
		synctest.Wait()

		create := plan.Transfer{Generation: 1, Kind: plan.Create, Final: true, Volumes: []plan.Volume{{Name: "shop/data", ID: 1}}}
		l.setAssignment(assignment{alive: true, urgent: true, plan: plan.Plan{Volumes: plan.Volumes{Incoming: []plan.Transfer{create}}}})
		time.Sleep(busyResendInterval / 2)
		if got := leader.statusOf("n1").transferOf(1); !got.Ready {
			t.Errorf("the leader knows only %+v of the new volume", got)
		}
	})
}

// nodeWithoutNetwork cannot give containers a network until installed is set.
type nodeWithoutNetwork struct {
	idleNode
	installed atomic.Bool
}

func (n *nodeWithoutNetwork) FindImageLacks(context.Context) (plan.ImageLacks, error) {
	if n.installed.Load() {
		return plan.ImageLacks{}, nil
	}
	return plan.ImageLacks{Network: "load the module veth"}, nil
}

func TestLeaderLearnsWhatNodeLacksForImages(t *testing.T) {
	withStore := plan.Plan{Folders: []plan.Wanted{{Folder: folder("a")}}}
	for _, p := range []plan.Plan{{}, withStore} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			leader := &term{ctx: ctx, verifier: verifier{slot: make(chan struct{}, 1)}, surveySlots: make(chan struct{}, 1)}
			defer leader.wg.Wait()
			defer cancel()
			node := new(nodeWithoutNetwork)
			leader.c = New(Config{NodeID: "n1", Cluster: stillLeading{}, Local: serveStoreOnDemand(ctx, t, &leader.wg, node)})
			l := newLink(leader, "n1")
			for i, step := range []struct{ hasImages, installed, lacks bool }{
				{false, false, false}, {true, false, true}, {false, false, false}, {true, false, true}, {true, true, false},
			} {
				p.CheckImages = step.hasImages
				node.installed.Store(step.installed)
				l.setAssignment(assignment{alive: true, urgent: true, plan: p})
				time.Sleep(lackResendInterval + time.Second)
				st := leader.statusOf("n1")
				if strings.Contains(st.whyNoImage(true), "load the module veth") != step.lacks || st.whyNoImage(false) != "" {
					t.Errorf("with %d folders, after step %d, the report is %+v", len(p.Folders), i, st.report)
				}
			}
		})
	}
}

func TestFetchWithoutProgressStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newBareLink(t.Context())
		l.recordSending(planWith(1, plan.Wanted{Folder: folder("a"), Sources: []plan.Peer{{ID: "n1"}}}))
		for i, step := range []struct {
			done    int64
			stalled bool
		}{{0, false}, {5, false}, {5, true}, {6, false}} {
			time.Sleep(stalledAfter)
			l.recordReport(plan.Report{Plan: l.sent.Version, Fetches: []plan.Fetch{{Folder: folder("a"), Done: step.done}}})
			if got := l.t.statusOf("n2").stalled; got != step.stalled {
				t.Errorf("after report %d, stalled is %v", i, got)
			}
		}
	})
}

func TestNewVolumeOfAnotherNodeNeedsNoPlan(t *testing.T) {
	own := plan.Volume{Name: "shop/a", ID: 1, Generation: 1, Here: true}
	other := plan.Volume{Name: "shop/b", ID: 2, Generation: 2}
	before := plan.Volumes{LastGeneration: 2, All: []plan.Volume{own, other}}
	with := func(volumes ...plan.Volume) plan.Volumes { return plan.Volumes{LastGeneration: 3, All: volumes} }
	incoming := with(own, other)
	incoming.Incoming = []plan.Transfer{{Generation: 3}}
	for _, c := range []struct {
		name       string
		sent, next plan.Volumes
		isOutdated bool
	}{
		{"a creation elsewhere", before, with(own, other), false},
		{"a new volume elsewhere", before, with(own, other, plan.Volume{Name: "shop/c", ID: 3, Generation: 3}), false},
		{"a creation here", before, incoming, true},
		{"a new volume here", before, with(own, other, plan.Volume{Name: "shop/c", ID: 3, Generation: 3, Here: true}), true},
		{"a move between other nodes", before, with(own, plan.Volume{Name: other.Name, ID: 2, Generation: 3}), true},
		{"a removal elsewhere", before, with(own), true},
		{"the first list of volumes", plan.Volumes{}, with(other), true},
	} {
		l := newBareLink(t.Context())
		l.sent.Volumes, l.next.plan.Volumes = c.sent, c.next
		if l.isOutdated() != c.isOutdated {
			t.Errorf("after %s, isOutdated returns %v", c.name, !c.isOutdated)
		}
	}
}
