package api

import (
	"context"
	"time"

	"github.com/selfware/selfware/cluster"
	"github.com/selfware/selfware/fsm"
)

// auditTimeout limits how long an event may delay the request that it is about.
const auditTimeout = 2 * time.Second

// recordAction adds an event that names the caller of a request which leads to no decision. It only logs a failure, because
// a request such as a transfer of leadership must also work while the log is slow.
func (s *Server) recordAction(ctx context.Context, in Written, action fsm.AuditAction, subject string) {
	cmd := fsm.Command{Type: fsm.TypeAudit, Audit: &fsm.AuditEntry{Action: action, Subject: subject}, By: in.recordedAuthor(ctx)}
	if in.Key != "" {
		cmd.Request = in.Key + ".audit" // a repeated request adds no second event
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), auditTimeout)
	defer cancel()
	if _, err := s.cluster.Submit(ctx, cmd); err != nil {
		s.log.Warn("cannot record a request in the events", "subject", subject, "by", cmd.By, "why", err)
	}
}

// withAuthor returns the context for a change whose command is built by package cluster, so that it names the caller too.
func (in Written) withAuthor(ctx context.Context) context.Context {
	return cluster.WithCaller(ctx, in.recordedAuthor(ctx))
}
