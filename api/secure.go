package api

import (
	"context"
	"net/http"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/fsm"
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
