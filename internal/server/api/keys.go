package api

import (
	"context"

	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/tree"
)

// Keys is the part of Cluster that changes its keys.
type Keys interface {
	// Rotate replaces all keys.
	Rotate(ctx context.Context, by string) error
	// SetRecovery stores the public half of a recovery code. The holder of the code can then decrypt the
	// secrets in saved states. It refuses to replace another code, unless replace is set.
	SetRecovery(ctx context.Context, public []byte, replace bool, by string) error
	// SetLock turns the lock on or off. While it is on, the key to the secrets is kept off all disks.
	// Unlock decrypts that key with the recovery code.
	SetLock(ctx context.Context, on bool, by string) error
	Unlock(ctx context.Context, code string) error
}

// changeKeys calls change with the cluster's keys, and answers with message if it succeeds.
func (s *Server) changeKeys(message string, change func(Keys) error) (*answer[apitype.Done], error) {
	if err := change(s.cluster); err != nil {
		return nil, err
	}
	return s.doneAnswer(message), nil
}

// checkFirstKeys returns an error while the cluster is still creating its keys. The error makes
// serveWithRetries try the request again.
func (s *Server) checkFirstKeys() error {
	var pending bool
	s.cluster.Machine().View(func(v fsm.View) { pending = len(v.Keys().CA) == 0 })
	if pending {
		return noLeaderProblem("the cluster is still creating its keys, which waits until each node has connected or is lost")
	}
	return nil
}

type recoveryInput struct {
	Written
	Replace bool `query:"replace" doc:"Replace the code that the cluster has. Without this, a second code is refused"`
	Body    struct {
		Public []byte `json:"public" maxLength:"512" doc:"The public half of the code: a key on P-256 (SPKI, DER), in base64"`
	}
}

func (s *Server) setRecovery(ctx context.Context, in *recoveryInput) (*answer[apitype.Done], error) {
	return s.changeKeys("this recovery code decrypts the secrets in all backups made from now on; earlier codes do not",
		func(k Keys) error { return k.SetRecovery(ctx, in.Body.Public, in.Replace, in.recordedAuthor(ctx)) })
}

func (s *Server) rotateKeys(ctx context.Context, in *Written) (*answer[apitype.Done], error) {
	return s.changeKeys("all keys are new; `selfware-node token` prints the new join token", func(k Keys) error { return k.Rotate(ctx, in.recordedAuthor(ctx)) })
}

type unlockInput struct {
	By   string `header:"X-Selfware-By" default:"api" maxLength:"256" doc:"Name of the caller, which is recorded in the events"`
	Body struct {
		Code string `json:"code" doc:"The recovery code"`
	}
}

func (s *Server) lockSecrets(ctx context.Context, in *Written) (*answer[apitype.Done], error) {
	return s.changeKeys("the lock is on: if all voters are down at the same time, you must run `selfware-node unlock` with the recovery code before secrets can be used",
		func(k Keys) error { return k.SetLock(ctx, true, in.recordedAuthor(ctx)) })
}

func (s *Server) removeLock(ctx context.Context, in *Written) (*answer[apitype.Done], error) {
	return s.changeKeys("the lock is off: nodes decrypt the secrets by themselves", func(k Keys) error { return k.SetLock(ctx, false, in.recordedAuthor(ctx)) })
}

func (s *Server) unlockSecrets(ctx context.Context, in *unlockInput) (*answer[apitype.Done], error) {
	done, err := s.changeKeys("the cluster is unlocked", func(k Keys) error { return k.Unlock(ctx, in.Body.Code) })
	if err == nil {
		s.recordAction(ctx, Written{By: in.By}, fsm.AuditUnlock, "")
	}
	return done, err
}

// lockState returns Locked or Unlocked, or "" if the lock is off.
func (p *stateReader) lockState() apitype.LockState {
	switch {
	case p.v.LockedOut(p.leader):
		return apitype.Locked
	case p.v.Keys().Locked:
		return apitype.Unlocked
	}
	return ""
}

// describeUnlockWait returns a reason if a child cannot start because its secrets are locked, and ""
// otherwise.
func (p *stateReader) describeUnlockWait(c tree.Status) string {
	if c.PID != 0 || p.lockState() != apitype.Locked {
		return ""
	}
	if _, o, ok := p.v.Order(c.Path); !ok || o.Action != tree.Run || o.Program == nil || len(o.Program.UsesSecrets()) == 0 {
		return ""
	}
	return "waits for unlock, since it needs secrets: selfware-node unlock"
}
