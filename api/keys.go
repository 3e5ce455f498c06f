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
	// Secure creates the first keys in a cluster that an earlier version created.
	Secure(ctx context.Context) error
	// Rotate replaces all keys.
	Rotate(ctx context.Context, by string) error
	// SetRecovery stores the public half of a recovery code. The holder of the code can then decrypt the
	// secrets in saved states.
	SetRecovery(ctx context.Context, public []byte, by string) error
	// SetLock turns the lock on or off. While it is on, the key to the secrets is kept off all disks.
	// Unlock decrypts that key with the recovery code.
	SetLock(ctx context.Context, on bool, by string) error
	Unlock(ctx context.Context, code string) error
}

// changeKeys calls change with the cluster's keys, and answers with message if it succeeds.
func (s *Server) changeKeys(message string, change func(Keys) error) (*answer[Done], error) {
	if s.cfg.Keys == nil {
		return nil, notFound("this node has no keys")
	}
	if err := change(s.cfg.Keys); err != nil {
		return nil, err
	}
	return s.doneAnswer(message), nil
}

type secureInput struct {
	Written
	KeepOpen bool `query:"keep-api-open" doc:"Do not close the API to requests without a credential from other machines"`
}

func (s *Server) addKeyRoutes() {
	addRoute(s, write, access.Admin, newOperation(http.MethodPost, "secure", "/v1/secure", "cluster",
		"Give keys to a cluster of an earlier version, and close its API to requests without a credential from other machines"), s.secureCluster)
	addRoute(s, once, access.Admin, newOperation(http.MethodPost, "rotate", "/v1/rotate", "cluster",
		"Make all keys of the cluster new, the join token among them"), s.rotateKeys)
	addRoute(s, once, access.Admin, newOperation(http.MethodPost, "set-recovery", "/v1/recovery", "cluster",
		"Let the holder of a recovery code open the secrets in saved states"), s.setRecovery)
}

type recoveryInput struct {
	Written
	Body struct {
		Public []byte `json:"public" maxLength:"512" doc:"The public half of the code: a key on P-256 (SPKI, DER), in base64"`
	}
}

func (s *Server) setRecovery(ctx context.Context, in *recoveryInput) (*answer[Done], error) {
	return s.changeKeys("this recovery code opens the secrets in all states that are saved from now on; an earlier one does not",
		func(k Keys) error { return k.SetRecovery(ctx, in.Body.Public, in.recordedAuthor(ctx)) })
}

func (s *Server) secureCluster(ctx context.Context, in *secureInput) (*answer[Done], error) {
	done, err := s.changeKeys("the nodes have keys now; whoever reaches the API may still do everything", func(k Keys) error { return k.Secure(ctx) })
	if err != nil || in.KeepOpen {
		return done, err
	}
	return s.submitCommand(ctx, in.Written, fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{Close: true}},
		"the cluster is closed: requests from other machines need a credential, which `selfware-node access add NAME` gives")
}

func (s *Server) rotateKeys(ctx context.Context, in *Written) (*answer[Done], error) {
	return s.changeKeys("all keys are new; `selfware-node token` prints the new join token", func(k Keys) error { return k.Rotate(ctx, in.recordedAuthor(ctx)) })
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

func (s *Server) addLockRoutes() {
	addRoute(s, once, access.Admin, newOperation(http.MethodPut, "lock", "/v1/lock", "cluster", "Keep the key to the secrets off all disks"), s.lockSecrets)
	addRoute(s, once, access.Admin, newOperation(http.MethodDelete, "remove-lock", "/v1/lock", "cluster", "Let each node open the key to the secrets with its data dir"), s.removeLock)
	addRoute(s, once, access.Admin, newOperation(http.MethodPost, "unlock", "/v1/unlock", "cluster", "Open the locked keys with the recovery code, after all voters were off"), s.unlockSecrets)
}

func (s *Server) lockSecrets(ctx context.Context, in *Written) (*answer[Done], error) {
	return s.changeKeys("the lock is on: after all voters were off at once, secrets need `selfware-node unlock` with the recovery code",
		func(k Keys) error { return k.SetLock(ctx, true, in.recordedAuthor(ctx)) })
}

func (s *Server) removeLock(ctx context.Context, in *Written) (*answer[Done], error) {
	return s.changeKeys("the lock is off: nodes open the secrets by themselves", func(k Keys) error { return k.SetLock(ctx, false, in.recordedAuthor(ctx)) })
}

func (s *Server) unlockSecrets(ctx context.Context, in *unlockInput) (*answer[Done], error) {
	return s.changeKeys("the cluster is unlocked", func(k Keys) error { return k.Unlock(ctx, in.Body.Code) })
}

// lockState returns Locked or Unlocked, or "" if the lock is off.
func (p *stateReader) lockState() string {
	switch {
	case p.v.LockedOut(p.leader):
		return Locked
	case p.v.Keys().Locked:
		return Unlocked
	}
	return ""
}

// describeUnlockWait returns a reason if a child cannot start because its secrets are locked, and ""
// otherwise.
func (p *stateReader) describeUnlockWait(c tree.Status) string {
	if c.PID != 0 || p.lockState() != Locked {
		return ""
	}
	if _, o, ok := p.v.Order(c.Path); !ok || o.Action != tree.Run || o.Program == nil || len(o.Program.UsesSecrets()) == 0 {
		return ""
	}
	return "waits for unlock, since it needs secrets: selfware-node unlock"
}
