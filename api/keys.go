package api

import (
	"context"
	"net/http"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// Keys changes the keys of the cluster; *cluster.Node implements it.
type Keys interface {
	// Secure makes the first ones, in a cluster of an earlier version.
	Secure(ctx context.Context) error
	// Rotate makes them all new.
	Rotate(ctx context.Context, by string) error
	// SetRecovery lets the holder of a recovery code, whose public half this is, open the secrets in saved
	// states.
	SetRecovery(ctx context.Context, public []byte, by string) error
	// SetLock keeps the key to the secrets off all disks, or ends that. Unlock opens it with the recovery code.
	SetLock(ctx context.Context, on bool, by string) error
	Unlock(ctx context.Context, code string) error
}

// withKeys changes the keys, and answers with a message.
func (s *Server) withKeys(message string, change func(Keys) error) (*answer[Done], error) {
	if s.cfg.Keys == nil {
		return nil, notFound("this node has no keys")
	}
	if err := change(s.cfg.Keys); err != nil {
		return nil, err
	}
	return s.done(message), nil
}

// secureInput is the input of secure.
type secureInput struct {
	Written
	KeepOpen bool `query:"keep-api-open" doc:"Do not close the API to requests without a credential from other machines"`
}

func (s *Server) keyRoutes() {
	add(s, write, access.Admin, op(http.MethodPost, "secure", "/v1/secure", "cluster",
		"Give keys to a cluster of an earlier version, and close its API to requests without a credential from other machines"), s.secure)
	add(s, once, access.Admin, op(http.MethodPost, "rotate", "/v1/rotate", "cluster",
		"Make all keys of the cluster new, the join token among them"), s.rotate)
	add(s, once, access.Admin, op(http.MethodPost, "set-recovery", "/v1/recovery", "cluster",
		"Let the holder of a recovery code open the secrets in saved states"), s.setRecovery)
}

// recoveryInput is the input of a new recovery code.
type recoveryInput struct {
	Written
	Body struct {
		Public []byte `json:"public" maxLength:"512" doc:"The public half of the code: a key on P-256 (SPKI, DER), in base64"`
	}
}

func (s *Server) setRecovery(ctx context.Context, in *recoveryInput) (*answer[Done], error) {
	return s.withKeys("this recovery code opens the secrets in all states that are saved from now on; an earlier one does not",
		func(k Keys) error { return k.SetRecovery(ctx, in.Body.Public, in.author(ctx)) })
}

func (s *Server) secure(ctx context.Context, in *secureInput) (*answer[Done], error) {
	done, err := s.withKeys("the nodes have keys now; whoever reaches the API may still do everything", func(k Keys) error { return k.Secure(ctx) })
	if err != nil || in.KeepOpen {
		return done, err
	}
	return s.submit(ctx, in.Written, fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}},
		"the cluster is closed: requests from other machines need a credential, which `selfware-node access add NAME` gives")
}

func (s *Server) rotate(ctx context.Context, in *Written) (*answer[Done], error) {
	return s.withKeys("all keys are new; `selfware-node token` prints the new join token", func(k Keys) error { return k.Rotate(ctx, in.author(ctx)) })
}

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
