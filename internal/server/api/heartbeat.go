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

func (s *Server) storedHeartbeat() (url fsm.Sealed) {
	s.cluster.Machine().View(func(v fsm.View) { url = v.Heartbeat() })
	return url
}

func (s *Server) decryptHeartbeat(url fsm.Sealed) (to notify.Receiver, err error) {
	if to.URL, err = s.cluster.NotifyURL(s.cluster.Machine(), url); err != nil {
		err = fmt.Errorf("cannot decrypt the URL: %w", err)
	}
	return to, err
}

// heartbeatStatus returns nil if no heartbeat is set.
func (s *Server) heartbeatStatus() *apitype.HeartbeatStatus {
	url := s.storedHeartbeat()
	if url.Version == 0 {
		return nil
	}
	to, err := s.decryptHeartbeat(url)
	if err != nil {
		return &apitype.HeartbeatStatus{Error: err.Error()}
	}
	status := s.heartbeats.Status(url.Version)
	return &apitype.HeartbeatStatus{Origin: to.Origin(), LastSuccess: status.LastSuccess, Error: status.Error}
}

// heartbeatNotices returns a notice if this node is the leader, and its last heartbeat has failed.
func (s *Server) heartbeatNotices() []notice.Notice {
	why := s.heartbeats.Status(heartbeatCluster{s}.URLVersion()).Error
	if why == "" {
		return nil
	}
	return []notice.Notice{{Kind: notice.HeartbeatFailing, Detail: why}}
}

// heartbeatCluster implements heartbeat.Cluster.
type heartbeatCluster struct{ s *Server }

func (c heartbeatCluster) URLVersion() uint64 {
	if !c.s.cluster.Leads() {
		return 0
	}
	return c.s.storedHeartbeat().Version
}

func (c heartbeatCluster) Verify(ctx context.Context) error { return c.s.cluster.Verify(ctx) }

func (c heartbeatCluster) RequestURL(ctx context.Context) error {
	to, err := c.s.decryptHeartbeat(c.s.storedHeartbeat())
	if err == nil {
		err = to.Ping(ctx)
	}
	if err != nil && ctx.Err() == nil {
		c.s.log.Warn("the heartbeat is not delivered", "why", err)
	}
	return err
}
