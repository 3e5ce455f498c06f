package api

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/leader/notify"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/view"
)

// receiverTolerance is how long posts may fail before that is a problem. It covers the restart of a receiver.
const receiverTolerance = 30 * time.Second

type notifyInput struct {
	Written
	Body apitype.Notify
}

func (s *Server) setNotify(ctx context.Context, in *notifyInput) (*answer[apitype.Done], error) {
	to := notify.Receiver{URL: in.Body.URL, Format: in.Body.Format, Dashboard: in.Body.Dashboard}
	if err := to.Validate(); err != nil {
		return nil, badRequest("%v", err)
	}
	r, err := s.cluster.SetNotify(ctx, fsm.Command{Request: in.Key, By: in.recordedAuthor(ctx)}, fsm.Notify{Format: to.Format, Dashboard: to.Dashboard}, to.URL)
	if err != nil {
		return nil, err
	}
	return &answer[apitype.Done]{r.Index, apitype.Done{Index: r.Index, Message: "serious problems are posted to " + to.Origin() + "; try it: selfware-node notify test"}}, nil
}

func (s *Server) removeNotify(ctx context.Context, in *Written) (*answer[apitype.Done], error) {
	return s.submitCommand(ctx, *in, fsm.Command{Type: fsm.TypeNotify, Notify: &fsm.NotifyChange{Set: new(fsm.Notify)}}, "problems are no longer posted")
}

func (m *monitoring) getNotify(ctx context.Context, _ *struct{}) (*answer[apitype.NotifyStatus], error) {
	if err := m.cluster.Verify(ctx); err != nil {
		return nil, err
	}
	set, to, err := m.notifyReceiver()
	st := apitype.NotifyStatus{Format: set.Format, Origin: to.Origin(), Dashboard: set.Dashboard, Waiting: notify.Open(set.Outbox, nil).Waiting()}
	if err != nil {
		st.Error = err.Error()
	} else if set.Outbox != "" || len(m.receiverNotices()) > 0 {
		st.Error = m.notifier.LastError()
	}
	st.Heartbeat = m.heartbeatStatus()
	return &answer[apitype.NotifyStatus]{m.replicaIndex(), st}, nil
}

func (m *monitoring) testNotify(ctx context.Context, in *Written) (*answer[apitype.Done], error) {
	if err := m.cluster.Verify(ctx); err != nil {
		return nil, err
	}
	set, to, err := m.notifyReceiver()
	if set.Format == "" {
		return nil, notFound("there is no receiver; set one: selfware-node notify set --help")
	}
	if now := time.Now(); err == nil {
		err = to.Post(ctx, []notify.Alert{notify.TestAlert(in.recordedAuthor(ctx), now)}, now)
	}
	if err != nil {
		return nil, newProblem(http.StatusConflict, apitype.CodeRefused, fmt.Sprintf("node %s %v", m.self.Name, err))
	}
	m.notifier.ClearError()
	index := m.replicaIndex()
	return &answer[apitype.Done]{index, apitype.Done{Index: index, Message: to.Origin() + " has accepted a test message from node " + m.self.Name}}, nil
}

// receiverNotices returns a notice if the posts of this node keep failing.
func (m *monitoring) receiverNotices() []notice.Notice {
	since := m.notifier.FailingSince()
	if since.IsZero() || time.Since(since) < receiverTolerance {
		return nil
	}
	return []notice.Notice{{Kind: notice.NotifyFailing, Since: since, Detail: m.notifier.LastError()}}
}

// notifyReceiver returns the stored notification setting, and a receiver with the decrypted URL.
func (m *monitoring) notifyReceiver() (set fsm.Notify, to notify.Receiver, err error) {
	machine := m.machineFor(m.stateWithoutLeader(Asked{Stale: true}))
	machine.View(func(v fsm.View) { set, to.Cluster = v.Notify(), v.ClusterID() })
	to.Format = set.Format
	to.Dashboard = set.Dashboard
	if set.Format == "" {
		return set, to, nil
	}
	if to.URL, err = m.cluster.NotifyURL(machine, set.URL); err != nil {
		err = fmt.Errorf("cannot decrypt the URL: %w", err)
	}
	return set, to, err
}

// RunNotifier posts problems and sends heartbeats until ctx ends. own is the outbox on the disk of this node.
func (s *Server) RunNotifier(ctx context.Context, own *notify.Outbox) error {
	return s.monitoring.runNotifier(ctx, own, s.Overview)
}

func (m *monitoring) runNotifier(ctx context.Context, own *notify.Outbox, overview overviewFunc) error {
	m.notifier.Cluster, m.notifier.Own, m.notifier.Log = notifierCluster{m, overview}, own, m.log
	var sending sync.WaitGroup
	defer sending.Wait()
	sending.Go(func() { m.heartbeats.Run(ctx, leaderHeartbeat{m}) })
	return m.notifier.Run(ctx)
}

// overviewFunc lists the problems that a reader with these rights may see.
type overviewFunc func(context.Context, access.Rights) view.Overview

// notifierCluster implements notify.Cluster.
type notifierCluster struct {
	m        *monitoring
	overview overviewFunc
}

func (f notifierCluster) Leader() (known bool, term uint64) {
	if f.m.cluster.Leads() {
		return true, f.m.cluster.Term()
	}
	leader, _ := f.m.cluster.Leader()
	return leader != "", 0
}

func (f notifierCluster) StandsIn() bool {
	return f.m.hasReplica() && f.m.leaderOrFirstVoter() == f.m.self.ID
}

func (f notifierCluster) Setting() notify.Setting {
	set, to, err := f.m.notifyReceiver()
	post := to.Post
	if err != nil {
		post = func(context.Context, []notify.Alert, time.Time) error { return err }
	}
	return notify.Setting{Version: set.URL.Version, Format: set.Format, Outbox: set.Outbox, Post: post}
}

func (f notifierCluster) Overview(ctx context.Context) view.Overview {
	o := f.overview(ctx, access.Rights{Role: access.View})
	all := o.Problems
	o.Problems = nil
	for _, p := range all {
		if p.Kind == view.NoQuorum { // it may be this node that is cut off
			p.Node, p.Headline = f.m.self.Name, p.Headline+" (as "+f.m.self.Name+" sees it)"
		}
		o.Problems = append(o.Problems, p)
	}
	return o
}

func (f notifierCluster) Save(ctx context.Context, version uint64, outbox string) error {
	_, err := f.m.cluster.Submit(ctx, fsm.Command{Type: fsm.TypeNotify, Notify: &fsm.NotifyChange{Version: version, Outbox: outbox}})
	return err
}
