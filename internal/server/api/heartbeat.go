package api

import (
	"context"
	"fmt"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/leader/notify"
	"github.com/selfware/selfware/internal/wire/notice"
)

type heartbeatInput struct {
	Written
	Body apitype.Heartbeat
}

func (s *Server) setHeartbeat(ctx context.Context, in *heartbeatInput) (*answer[apitype.Done], error) {
	to := notify.Receiver{URL: in.Body.URL, Format: notify.JSON} // Validate needs a format
	if err := to.Validate(); err != nil {
		return nil, badRequest("%v", err)
	}
	r, err := s.cluster.SetHeartbeat(ctx, fsm.Command{Request: in.Key, By: in.recordedAuthor(ctx)}, to.URL)
	if err != nil {
		return nil, err
	}
	message := "the leader sends a heartbeat to " + to.Origin() + " every minute; check it: selfware-node notify show"
	return &answer[apitype.Done]{r.Index, apitype.Done{Index: r.Index, Message: message}}, nil
}

func (s *Server) removeHeartbeat(ctx context.Context, in *Written) (*answer[apitype.Done], error) {
	cmd := fsm.Command{Type: fsm.TypeNotify, Notify: &fsm.NotifyChange{Heartbeat: new(fsm.Sealed)}}
	return s.submitCommand(ctx, *in, cmd, "the heartbeat is no longer sent")
}

func (m *monitoring) storedHeartbeat() (url fsm.Sealed) {
	m.cluster.Machine().View(func(v fsm.View) { url = v.Heartbeat() })
	return url
}

func (m *monitoring) decryptHeartbeat(url fsm.Sealed) (to notify.Receiver, err error) {
	if to.URL, err = m.cluster.NotifyURL(m.cluster.Machine(), url); err != nil {
		err = fmt.Errorf("cannot decrypt the URL: %w", err)
	}
	return to, err
}

// heartbeatStatus returns nil if no heartbeat is set.
func (m *monitoring) heartbeatStatus() *apitype.HeartbeatStatus {
	url := m.storedHeartbeat()
	if url.Version == 0 {
		return nil
	}
	to, err := m.decryptHeartbeat(url)
	if err != nil {
		return &apitype.HeartbeatStatus{Error: err.Error()}
	}
	status := m.heartbeats.Status(url.Version)
	return &apitype.HeartbeatStatus{Origin: to.Origin(), LastSuccess: status.LastSuccess, Error: status.Error}
}

// heartbeatNotices returns a notice if this node is the leader, and its last heartbeat has failed.
func (m *monitoring) heartbeatNotices() []notice.Notice {
	why := m.heartbeats.Status(leaderHeartbeat{m}.URLVersion()).Error
	if why == "" {
		return nil
	}
	return []notice.Notice{{Kind: notice.HeartbeatFailing, Detail: why}}
}

// leaderHeartbeat implements heartbeatCluster.
type leaderHeartbeat struct{ m *monitoring }

func (c leaderHeartbeat) URLVersion() uint64 {
	if !c.m.cluster.Leads() {
		return 0
	}
	return c.m.storedHeartbeat().Version
}

func (c leaderHeartbeat) Verify(ctx context.Context) error { return c.m.cluster.Verify(ctx) }

func (c leaderHeartbeat) RequestURL(ctx context.Context) error {
	to, err := c.m.decryptHeartbeat(c.m.storedHeartbeat())
	if err == nil {
		err = to.Ping(ctx)
	}
	if err != nil && ctx.Err() == nil {
		c.m.log.Warn("the heartbeat is not delivered", "why", err)
	}
	return err
}
