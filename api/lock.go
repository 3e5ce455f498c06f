package api

import (
	"context"
	"net/http"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/tree"
)

// States of the lock; see ClusterStatus.
const (
	Locked   = "locked"
	Unlocked = "unlocked"
)

type unlockInput struct {
	Body struct {
		Code string `json:"code" doc:"The recovery code"`
	}
}

func (s *Server) lockRoutes() {
	add(s, once, access.Admin, op(http.MethodPut, "lock", "/v1/lock", "cluster", "Keep the key to the secrets off all disks"), s.lock)
	add(s, once, access.Admin, op(http.MethodDelete, "remove-lock", "/v1/lock", "cluster", "Let each node open the key to the secrets with its data dir"), s.removeLock)
	add(s, once, access.Admin, op(http.MethodPost, "unlock", "/v1/unlock", "cluster", "Open the locked keys with the recovery code, after all voters were off"), s.unlock)
}

func (s *Server) lock(ctx context.Context, in *Written) (*answer[Done], error) {
	return s.withKeys("the lock is on: after all voters were off at once, secrets need `selfware-node unlock` with the recovery code",
		func(k Keys) error { return k.SetLock(ctx, true, in.author(ctx)) })
}

func (s *Server) removeLock(ctx context.Context, in *Written) (*answer[Done], error) {
	return s.withKeys("the lock is off: nodes open the secrets by themselves", func(k Keys) error { return k.SetLock(ctx, false, in.author(ctx)) })
}

func (s *Server) unlock(ctx context.Context, in *unlockInput) (*answer[Done], error) {
	return s.withKeys("the cluster is unlocked", func(k Keys) error { return k.Unlock(ctx, in.Body.Code) })
}

// lock is the state of the lock; empty if it is off.
func (p *picture) lock() string {
	switch {
	case p.v.LockedOut(p.leader):
		return Locked
	case p.v.Keys().Locked:
		return Unlocked
	}
	return ""
}

// waitsForUnlock says so if a child cannot start because its secrets are locked.
func (p *picture) waitsForUnlock(c tree.Status) string {
	if c.PID != 0 || p.lock() != Locked {
		return ""
	}
	if _, o, ok := p.v.Order(c.Path); !ok || o.Action != tree.Run || o.Program == nil || len(o.Program.UsesSecrets()) == 0 {
		return ""
	}
	return "waits for unlock, since it needs secrets: selfware-node unlock"
}
