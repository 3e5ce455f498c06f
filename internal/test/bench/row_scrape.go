package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/gossip"
	"github.com/selfware/selfware/internal/base/metrics"
	"github.com/selfware/selfware/internal/leader"
	"github.com/selfware/selfware/internal/process/runner"
	"github.com/selfware/selfware/internal/server/api"
	"github.com/selfware/selfware/internal/wire/diskreport"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/internal/wire/netmap"
	"github.com/selfware/selfware/internal/wire/nodereport"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/spec"
	core "github.com/selfware/selfware/tree"
)

const (
	scrapeTrees, scrapeChildren = 100, 100
	scrapes                     = 15
	// scrapeGap is longer than the list of problems is cached, like a real scrape interval.
	scrapeGap = 400 * time.Millisecond
)

// rowScrape is row (s): scraping the metrics of 10,000 children. The metrics page depends only on the
// replicated state, so the row serves it with the real API but starts no processes.
func (l *lab) rowScrape(ctx context.Context) error {
	small, err1 := timeScrapes(ctx, scrapeTrees/10, 0)
	calm, err2 := timeScrapes(ctx, scrapeTrees, 0)
	crashed, err3 := timeScrapes(ctx, scrapeTrees, 1)
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	l.addResult(Result{
		Row: "s", What: "scrape of 10,000 children in 100 trees", Unit: "ms", Floor: "a tenth of the trees",
		Bare: summarize(small), Ours: summarize(calm), goal: goal{stat: byMedian, maxRatio: linearGrowth},
	})
	const cause = "Half of the time goes to reading the history of each crashed child, for the list of problems."
	l.addResult(Result{
		Row: "s", What: "scrape after all have crashed", Unit: "ms", Floor: "after all have crashed: the line above",
		Bare: summarize(calm), Ours: summarize(crashed), goal: goal{stat: byMedian, maxRatio: nearFloor, cause: cause},
	})
	return nil
}

// timeScrapes returns the milliseconds of several scrapes of a state as for populateState.
func timeScrapes(ctx context.Context, trees, crashes int) (samples []float64, err error) {
	r := &staticReplica{m: fsm.NewAt(fsm.MaxLevel), self: link.Node{ID: "N1", Name: "n1", Boot: "b", BootSeq: 1}}
	r.populateState(trees, crashes)
	s, err := api.New(r, idleNode{id: r.self.ID}, leader.New(leader.Config{}), api.Config{Self: r.self})
	if err = errors.Join(err, r.err); err != nil {
		return nil, err
	}
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	server := &http.Server{Handler: s.Handler()}
	var serving sync.WaitGroup
	defer serving.Wait()
	defer server.Close()
	serving.Go(func() { _ = server.Serve(lis) })
	for err == nil && len(samples) < scrapes {
		_, err = scrapeOnce(ctx, "http://"+lis.Addr().String()+string(metrics.ClusterPage), &samples)
	}
	return samples, err
}

func scrapeOnce(ctx context.Context, url string, samples *[]float64) ([]byte, error) {
	if err := sleepOrCancel(ctx, scrapeGap); err != nil {
		return nil, err
	}
	began := time.Now()
	res, err := (&http.Client{Timeout: readyTimeout}).Get(url)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	page, err := io.ReadAll(res.Body)
	*samples = append(*samples, toMillis(time.Since(began)))
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("cannot scrape: %s", page)
	}
	return page, err
}

// idleNode is a node without processes. It has only the methods that a scrape calls.
type idleNode struct {
	api.LocalNode
	id string
}

func (n idleNode) Peers() []api.RaftServer   { return []api.RaftServer{{ID: n.id, Voter: true}} }
func (idleNode) Suspects() map[string]string { return nil }
func (idleNode) HasKeys() bool               { return false }
func (idleNode) Live() []runner.Process      { return nil }
func (idleNode) Usage() *nodereport.Sample   { return new(nodereport.Sample) }
func (idleNode) Disks() diskreport.NodeDisks { return diskreport.NodeDisks{} }
func (idleNode) Network() netmap.Faults      { return netmap.Faults{} }
func (idleNode) Notices() []notice.Notice    { return nil }

// staticReplica is a fake leader that only answers from its state machine. It has only the methods that a scrape calls.
type staticReplica struct {
	api.Cluster
	m     *fsm.Machine
	self  link.Node
	index uint64
	err   error // errors of populateState
}

func (r *staticReplica) Machine() *fsm.Machine     { return r.m }
func (r *staticReplica) Leader() (id, addr string) { return r.self.ID, "" }
func (r *staticReplica) Leads() bool               { return true }
func (r *staticReplica) Term() uint64              { return 1 }

func (*staticReplica) Now() time.Duration                  { return 0 }
func (*staticReplica) Ages() (entry, leader time.Duration) { return 0, 0 }
func (*staticReplica) Members() []gossip.Member            { return nil }
func (*staticReplica) Unheard() []string                   { return nil }
func (*staticReplica) WentBack() []string                  { return nil }
func (*staticReplica) Differed() map[string]string         { return nil }
func (*staticReplica) NoMajority() error                   { return nil }
func (*staticReplica) Upgrade() (cluster.Upgrade, bool)    { return cluster.Upgrade{}, false }

func (r *staticReplica) applyCommand(cmd fsm.Command) {
	r.index++
	var results []fsm.Result
	data, err := fsm.Entry{Commands: []fsm.Command{cmd}}.Encode()
	if err == nil {
		results, err = r.m.Apply(r.index, data)
	}
	if err == nil {
		err = results[0].Err
	}
	r.err = errors.Join(r.err, err)
}

// populateState builds a state with so many trees, in which all children run after each has crashed the given number
// of times.
func (r *staticReplica) populateState(trees, crashes int) {
	r.applyCommand(fsm.Command{Type: fsm.TypeInit, Init: &fsm.Init{ClusterID: "bench"}})
	r.applyCommand(fsm.Command{Type: fsm.TypeNodeUp, Up: &fsm.NodeUp{Node: r.self}})
	scraper := access.Grant{Name: "scraper", Role: access.View, From: "127.0.0.1"}
	r.applyCommand(fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Put: &scraper}})
	for i := range trees {
		text, _ := buildTreeFile(fmt.Sprint("service", i), []string{"true"}, scrapeChildren, "")
		s, err := spec.Parse("tree.yaml", []byte(text))
		r.err = errors.Join(r.err, err)
		r.applyCommand(fsm.Command{Type: fsm.TypeApplyTree, Tree: &s})
	}
	assign := fsm.Command{Type: fsm.TypeAssign}
	r.m.View(func(v fsm.View) {
		for _, p := range v.Pending(fsm.MaxLives) {
			assign.Assign = append(assign.Assign, core.Assign{Path: p.Path, Epoch: p.Epoch, Node: r.self.ID})
		}
	})
	r.applyCommand(assign)
	for r.applyEventToAllChildren(trees, core.EventStarted); crashes > 0; crashes-- {
		r.applyEventToAllChildren(trees, core.EventCrashed)
		r.applyEventToAllChildren(trees, core.EventStarted)
	}
}

func (r *staticReplica) applyEventToAllChildren(trees int, what core.EventType) {
	cmd := fsm.Command{Type: fsm.TypeEvents}
	r.m.View(func(v fsm.View) {
		for _, o := range v.Orders(r.self.ID) {
			cmd.Events = append(cmd.Events, core.ChildEvent{Path: o.Path, Epoch: o.Epoch, Type: what})
		}
	})
	r.applyCommand(cmd)
	if len(cmd.Events) != trees*scrapeChildren {
		r.err = errors.Join(r.err, fmt.Errorf("cannot go on: only %d children run", len(cmd.Events)))
	}
}
