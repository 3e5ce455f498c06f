package api

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"net"
	"net/http"
	"regexp"
	"time"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/wire/link"
)

// Workers is the part of Cluster for worker nodes.
type Workers interface {
	// Enroll adds a worker node, if token is the hash of a valid token.
	Enroll(ctx context.Context, token []byte, name string, public []byte) (*link.Keys, error)
	// PassedOn returns the listener for the client connections that worker nodes proxy.
	PassedOn() net.Listener
	// ClusterID is the id by which nodes know their cluster.
	ClusterID() string
}

type workerTokenInput struct {
	Written
	Body apitype.WorkerTerms
}

type enrollInput struct {
	Written
	Body apitype.Enrollment
}

var labelKey = regexp.MustCompile(`^[A-Za-z0-9_.-]+$`)

// maxLabel is the maximum length of a label in a token, key and value together.
const maxLabel = 256

func (s *Server) createWorkerToken(ctx context.Context, in *workerTokenInput) (*answer[apitype.WorkerToken], error) {
	for key, value := range in.Body.Labels {
		if !labelKey.MatchString(key) || len(key)+len(value) > maxLabel {
			return nil, badRequest("cannot use the label %.64q: letters, digits, '-', '_' and '.', and %d bytes at most with its value", key, maxLabel)
		}
	}
	until, err := s.parseExpiry(in.Body.For)
	if err != nil {
		return nil, err
	}
	var token access.WorkerToken
	rand.Read(token.Secret[:])
	kept := &fsm.WorkerToken{Hash: access.Hash(string(token.Secret[:])), Labels: in.Body.Labels, Until: until, Once: in.Body.Once, Trusted: in.Body.Trusted}
	if err := s.checkFirstKeys(); err != nil {
		return nil, err
	}
	done, err := s.submitCommand(ctx, Written{By: in.By}, fsm.Command{Type: fsm.TypeAccess, Access: &fsm.AccessChange{WorkerToken: kept}}, "")
	if err != nil {
		return nil, err
	}
	var ca [][]byte
	s.cluster.Machine().View(func(v fsm.View) { token.Cluster, ca = v.ClusterID(), v.Keys().CA })
	if len(ca) == 0 {
		return nil, notFound("this node has no keys")
	}
	token.CA = sha256.Sum256(ca[0])
	return &answer[apitype.WorkerToken]{done.Index, apitype.WorkerToken{Token: token.Encode()}}, nil
}

func (s *Server) enrollWorkerNode(ctx context.Context, in *enrollInput) (*answer[apitype.Enrolled], error) {
	caller := callerOf(ctx)
	if caller.Clear {
		return nil, forbidden("a token must not be sent without encryption: use https://")
	}
	part, err := s.cluster.Enroll(ctx, access.Hash(string(in.Body.Secret)), in.Body.Name, in.Body.Public)
	if errors.Is(err, access.ErrUnknown) {
		if p := s.admission.countWrongCredential(caller, access.Rights{}, err); p != nil {
			return nil, p
		}
		return nil, forbidden("this token has expired, or was already used; `selfware-node token --worker` creates a new token")
	}
	if err != nil {
		return nil, err
	}
	return &answer[apitype.Enrolled]{s.replicaIndex(), apitype.Enrolled{Cluster: s.cluster.ClusterID(), Profile: profileOrDefault(s.cfg.Self.Profile), Keys: *part}}, nil
}

// proxyToLeader copies bytes between a TLS client and the leader, until one of them closes. A worker
// node has no certificate for the API, so it never sees a credential.
func (s *Server) proxyToLeader(client net.Conn) {
	id, addr := s.cluster.Leader()
	leader, err := s.cluster.DialHTTP(s.stopping, id, addr)
	if err != nil {
		s.log.Debug("cannot pass a client on to the leader", "why", err)
		return
	}
	_ = client.SetDeadline(time.Time{}) // the leader enforces the timeouts
	copyBothWays(s.stopping, leader, client, 32<<10)
}

// serveProxiedClient serves a client that a worker node has proxied. As behind any proxy, only a
// credential gives it rights.
func (s *Server) serveProxiedClient(w http.ResponseWriter, r *http.Request) {
	r.Header.Set("Via", viaWorker)
	r.Host = "localhost" // the client may know the worker node by any name
	s.serveClient(w, r)
}

const viaWorker = "1.1 worker"
