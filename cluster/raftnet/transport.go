package raftnet

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// Config is the configuration of a Transport. Zero values mean the default.
type Config struct {
	// Layer opens and accepts the connections. The transport closes it. Required.
	Layer raft.StreamLayer
	// Timeout limits each RPC, including the dial; a snapshot gets this much for each 256 KiB.
	// Zero means 10 s.
	Timeout time.Duration
	// HeartbeatGap is how long after a request that a server has accepted the next heartbeat is due. Zero
	// means that no heartbeat is held back.
	HeartbeatGap time.Duration
	// Provider returns the current address of a server. If it is nil or fails, the address in raft's
	// configuration is used.
	Provider raft.ServerAddressProvider
	// Logger gets raft's network messages. Nil means none.
	Logger *slog.Logger
}

const defaultTimeout = 10 * time.Second

// Transport is raft's network transport with the changes that doc.go explains.
type Transport struct {
	*raft.NetworkTransport
	layer     raft.StreamLayer
	provider  raft.ServerAddressProvider
	followers followers
	votes     voteTimes
	raft      atomic.Pointer[raft.Raft]
	requests  chan raft.RPC // to raft's loop

	heartbeatGap time.Duration
	urgency      urgency

	closed chan struct{}
	close  sync.Once
	wg     sync.WaitGroup
}

// Raft checks for these interfaces with type assertions, so Transport must implement them.
var (
	_ raft.Transport   = (*Transport)(nil)
	_ raft.WithPreVote = (*Transport)(nil)
	_ raft.WithClose   = (*Transport)(nil)
)

// Validate reports every setting that cannot work.
func (c Config) Validate() error {
	if c.Layer == nil {
		return errors.New("layer is missing")
	}
	if c.Timeout < 0 {
		return errors.New("timeout must not be negative")
	}
	return nil
}

// New returns a transport and starts to accept connections. raft.Shutdown closes it. It panics
// if Validate fails, since the configuration comes from the program, not from a user.
func New(cfg Config) *Transport {
	if err := cfg.Validate(); err != nil {
		panic(fmt.Sprintf("cannot make raft's transport: %v", err))
	}
	t := &Transport{
		NetworkTransport: raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
			Logger:                  Logger(cfg.Logger).Named("raft-net"),
			Stream:                  cfg.Layer,
			MaxPool:                 3,
			MaxRPCsInFlight:         1, // raft#612
			Timeout:                 cmp.Or(cfg.Timeout, defaultTimeout),
			MsgpackUseNewTimeFormat: true,
		}),
		layer: cfg.Layer, provider: cfg.Provider, requests: make(chan raft.RPC), closed: make(chan struct{}),
		heartbeatGap: cfg.HeartbeatGap, urgency: urgency{needed: make(chan struct{})},
	}
	t.NetworkTransport.SetHeartbeatHandler(t.handleHeartbeat)
	t.wg.Go(t.forwardRequests)
	return t
}

// Shutdown shuts down raft and the transport. Raft waits for all its requests, even for those
// to servers that do not answer, so they are ended here.
func (t *Transport) Shutdown(r *raft.Raft) error {
	over := r.Shutdown()
	if l, ok := t.layer.(*Layer); ok {
		l.HangUp()
	}
	return over.Error()
}

// Close ends the transport and its pooled connections.
func (t *Transport) Close() error {
	t.close.Do(func() { close(t.closed) })
	err := t.NetworkTransport.Close()
	t.CloseStreams()
	t.wg.Wait()
	return err
}

// resolveTarget returns "id@address" with the current address of a server. Layer.Dial verifies the id.
func (t *Transport) resolveTarget(id raft.ServerID, target raft.ServerAddress) raft.ServerAddress {
	if t.provider != nil {
		if addr, err := t.provider.ServerAddr(id); err == nil {
			target = addr
		}
	}
	return joinIDAndAddress(id, target)
}

// AppendEntriesPipeline always fails with ErrPipelineReplicationNotSupported.
func (t *Transport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	return t.NetworkTransport.AppendEntriesPipeline(id, t.resolveTarget(id, target))
}

// AppendEntries implements raft.Transport. If a heartbeat fails, it returns at once; if entries
// cannot be sent, it returns when the server answers again.
func (t *Transport) AppendEntries(id raft.ServerID, target raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if isHeartbeat(req) {
		t.holdHeartbeat(id, req.Term)
	}
	return t.sendAppend(id, target, req, resp)
}

func (t *Transport) sendAppend(id raft.ServerID, target raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	sent := time.Now()
	err := t.NetworkTransport.AppendEntries(id, t.resolveTarget(id, target), req, resp)
	if err != nil {
		if req.PrevLogEntry > 0 || len(req.Entries) > 0 {
			t.waitForAnswer(id, req.Term, sent)
		}
		return err
	}
	a := answer{sent: sent, requestTerm: req.Term, term: resp.Term}
	if resp.Success {
		a.accepted = sent
		a.match = req.PrevLogEntry + uint64(len(req.Entries)) // 0 for a heartbeat
	}
	t.followers.recordAnswer(id, a)
	return nil
}

// RequestPreVote implements raft.WithPreVote.
func (t *Transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, req *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return t.NetworkTransport.RequestPreVote(id, t.resolveTarget(id, target), req, resp)
}

// InstallSnapshot implements raft.Transport. It sends a heartbeat first, which turns a
// candidate into a follower; the snapshot alone does not.
func (t *Transport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, req *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	sent := time.Now()
	beat := raft.AppendEntriesRequest{RPCHeader: req.RPCHeader, Term: req.Term}
	err := t.sendAppend(id, target, &beat, new(raft.AppendEntriesResponse))
	if err == nil {
		sent = time.Now()
		err = t.NetworkTransport.InstallSnapshot(id, t.resolveTarget(id, target), req, resp, data)
	}
	if err != nil {
		t.waitForAnswer(id, req.Term, sent)
	} else if resp.Success {
		t.followers.recordAnswer(id, answer{sent: sent, requestTerm: req.Term, term: resp.Term, match: req.LastLogIndex})
	}
	return err
}

// TimeoutNow implements raft.Transport.
func (t *Transport) TimeoutNow(id raft.ServerID, target raft.ServerAddress, req *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	return t.NetworkTransport.TimeoutNow(id, t.resolveTarget(id, target), req, resp)
}

// EncodePeer returns "id@address", by which raft names a server in requests and in the stored
// vote.
func (t *Transport) EncodePeer(id raft.ServerID, addr raft.ServerAddress) []byte {
	return []byte(t.resolveTarget(id, addr))
}

// DecodePeer returns the address in the result of EncodePeer.
func (t *Transport) DecodePeer(b []byte) raft.ServerAddress {
	_, addr := splitIDAndAddress(raft.ServerAddress(b))
	return raft.ServerAddress(addr)
}

func joinIDAndAddress(id raft.ServerID, addr raft.ServerAddress) raft.ServerAddress {
	return raft.ServerAddress(id) + "@" + addr
}

// splitIDAndAddress is the reverse of joinIDAndAddress. node is empty if s has no id.
func splitIDAndAddress(s raft.ServerAddress) (node, addr string) {
	if node, addr, ok := strings.Cut(string(s), "@"); ok {
		return node, addr
	}
	return "", string(s)
}
