package knock

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/selfware/selfware/cluster/mux"
	"github.com/selfware/selfware/internal/base/wait"
	"github.com/selfware/selfware/internal/cli/progress"
	"github.com/selfware/selfware/internal/remote/peerversion"
)

const (
	defaultPort    = 7401
	retryDelay     = 500 * time.Millisecond
	attemptTimeout = 5 * time.Second
)

// Knock succeeds once a node of the token's cluster answers at addr (host or host:port) and proves that
// it has the same key. While no node answers, Knock retries for up to patience. It calls say with a
// message when it begins to wait.
//
// It returns the token to join with. That differs from the given token if the cluster was recovered
// after the token was created.
func Knock(ctx context.Context, addr, token string, patience time.Duration, say func(string)) (string, error) {
	t, err := mux.ParseToken(token)
	if err != nil {
		return "", fmt.Errorf("cannot join: %w", err)
	}
	if addr, err = withDefaultPort(addr); err != nil {
		return "", err
	}
	d := mux.Dialer{
		Self:             mux.Identity{ClusterID: t.ClusterID, NodeID: "knock-" + rand.Text(), Key: t.Key},
		HandshakeTimeout: attemptTimeout,
		TLS:              new(mux.TLS),
	}
	end, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	waiting := progress.Begin(end, "a node at "+addr)
	defer waiting.End()
	for said := false; ; {
		err := tryConnect(ctx, &d, addr)
		if err == nil || errors.Is(err, mux.ErrHungUp) { // version 0.1 hangs up on TLS
			if tooOld := checkVersions(ctx, addr); tooOld != nil {
				return "", tooOld
			}
		}
		if err == nil {
			return t.Encode(), nil
		}
		if other := new(mux.ClusterError); errors.As(err, &other) && mux.Supersedes(other.Theirs, t.ClusterID) {
			t.ClusterID, d.Self.ClusterID = other.Theirs, other.Theirs
			continue
		}
		if verdict := explainIfPermanent(addr, t, err); verdict != nil {
			return "", verdict
		}
		waiting.For(fmt.Sprintf("a node at %s (%s)", addr, shortReason(err)))
		if !said && patience > 0 {
			say(fmt.Sprintf("waiting up to %v for a node at %s (%s)", patience, addr, shortReason(err)))
			said = true
		}
		if !waitToRetry(end) {
			if ctx.Err() != nil {
				return "", context.Cause(ctx)
			}
			return "", fmt.Errorf("cannot join through %s: no node answered there within %v (%s); is a node running there, and is this its cluster port (7401 by default)?", addr, patience, shortReason(err))
		}
	}
}

// checkVersions returns an error if a node with one of these cluster addresses is too old for this version.
func checkVersions(ctx context.Context, clusterAddrs ...string) error {
	if err := peerversion.Check(ctx, new(net.Dialer), peerversion.APIAddrs(clusterAddrs)); err != nil {
		return fmt.Errorf("cannot join: %w", err)
	}
	return nil
}

// withDefaultPort validates an address, and adds the default cluster port if it has no port.
func withDefaultPort(addr string) (string, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		host, port = strings.Trim(addr, "[]"), strconv.Itoa(defaultPort)
	}
	if n, err := strconv.Atoi(port); err != nil || n < 2 || n > 65535 || host == "" || strings.ContainsAny(host, "/ ") {
		return "", fmt.Errorf("cannot join %q: give the host, or host:port with the cluster port of a node there (7401)", addr)
	}
	return net.JoinHostPort(host, port), nil
}

// tryConnect opens a connection as a node would, and closes it at once. Every node accepts sessions as
// soon as it starts, whether or not it is the leader.
func tryConnect(ctx context.Context, d *mux.Dialer, addr string) error {
	conn, err := d.DialPurpose(ctx, addr, mux.Session)
	if err != nil {
		return err
	}
	return conn.Close()
}

// explainIfPermanent returns an error for the user if another attempt cannot fix err, and nil if it
// might.
func explainIfPermanent(addr string, t mux.Token, err error) error {
	var other *mux.ClusterError
	switch {
	case errors.As(err, &other):
		return fmt.Errorf("cannot join through %s: wrong cluster: that node belongs to %s, but the token belongs to %s; run `selfware-node token` on that node to get the right token", addr, other.Theirs, t.ClusterID)
	case errors.Is(err, mux.ErrWrongKey):
		return fmt.Errorf("cannot join through %s: wrong token: its key does not match cluster %s; run `selfware-node token` on that node to get the right token", addr, t.ClusterID)
	case errors.Is(err, mux.ErrVersion):
		return fmt.Errorf("cannot join through %s: that node uses another version of the protocol; run the same version of selfware-node on all nodes", addr)
	case errors.Is(err, mux.ErrNotSelfware), errors.Is(err, mux.ErrMalformed):
		return fmt.Errorf("cannot join through %s: this is not a selfware cluster port (%s); give the cluster port of a node, 7401 by default", addr, shortReason(err))
	}
	return nil
}

// shortReason returns only the cause of a connection error, without the address.
func shortReason(err error) string {
	var dns *net.DNSError
	switch {
	case errors.As(err, &dns):
		return dns.Err
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection refused"
	case errors.Is(err, mux.ErrNoService):
		return "it is still starting"
	case errors.Is(err, context.DeadlineExceeded):
		return "no answer"
	}
	if inner := errors.Unwrap(err); inner != nil { // without the address
		err = inner
	}
	return err.Error()
}

// waitToRetry sleeps for retryDelay, and reports whether ctx is still active afterwards.
func waitToRetry(ctx context.Context) bool {
	return wait.Sleep(ctx, retryDelay) && ctx.Err() == nil
}
