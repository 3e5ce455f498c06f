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
	"github.com/selfware/selfware/cmd/selfware-node/progress"
)

const (
	defaultPort = 7401
	retryPause  = 500 * time.Millisecond
	tryTime     = 5 * time.Second
)

// Knock returns nil once a node of the token's cluster answers at addr (host or host:port) and
// has proven that it has the same key. While nobody answers, it keeps trying for the time
// patience; say is called with a message when it begins to wait.
//
// It returns the token to join with: if the cluster was recovered since the token was made, that is
// another one.
func Knock(ctx context.Context, addr, token string, patience time.Duration, say func(string)) (string, error) {
	t, err := mux.ParseToken(token)
	if err != nil {
		return "", fmt.Errorf("cannot join: %w", err)
	}
	if addr, err = joinAddress(addr); err != nil {
		return "", err
	}
	d := mux.Dialer{
		Self:             mux.Identity{ClusterID: t.ClusterID, NodeID: "knock-" + rand.Text(), Key: t.Key},
		HandshakeTimeout: tryTime,
		TLS:              new(mux.TLS),
	}
	end, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	wait := progress.Begin(end, "a node at "+addr)
	defer wait.End()
	for said := false; ; {
		err := try(ctx, &d, addr)
		if err == nil {
			return t.Encode(), nil
		}
		if other := new(mux.ClusterError); errors.As(err, &other) && mux.Supersedes(other.Theirs, t.ClusterID) {
			t.ClusterID, d.Self.ClusterID = other.Theirs, other.Theirs
			continue
		}
		if verdict := permanent(addr, t, err); verdict != nil {
			return "", verdict
		}
		wait.For(fmt.Sprintf("a node at %s (%s)", addr, short(err)))
		if !said && patience > 0 {
			say(fmt.Sprintf("waiting up to %v for a node at %s (%s)", patience, addr, short(err)))
			said = true
		}
		if !pause(end) {
			if ctx.Err() != nil {
				return "", context.Cause(ctx)
			}
			return "", fmt.Errorf("cannot join through %s: no node answered there within %v (%s); is a node running there, and is this its cluster port (7401 by default)?", addr, patience, short(err))
		}
	}
}

// joinAddress adds the default cluster port to an address without a port.
func joinAddress(addr string) (string, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		host, port = strings.Trim(addr, "[]"), strconv.Itoa(defaultPort)
	}
	if n, err := strconv.Atoi(port); err != nil || n < 2 || n > 65535 || host == "" || strings.ContainsAny(host, "/ ") {
		return "", fmt.Errorf("cannot join %q: give the host, or host:port with the cluster port of a node there (7401)", addr)
	}
	return net.JoinHostPort(host, port), nil
}

// try opens a connection as a node would, and closes it at once. Every node accepts sessions
// from its start on, whether it leads or not.
func try(ctx context.Context, d *mux.Dialer, addr string) error {
	conn, err := d.DialPurpose(ctx, addr, mux.Session)
	if err != nil {
		return err
	}
	return conn.Close()
}

// permanent returns the error for what another attempt cannot fix; nil if one might help.
func permanent(addr string, t mux.Token, err error) error {
	var other *mux.ClusterError
	switch {
	case errors.As(err, &other):
		return fmt.Errorf("cannot join through %s: wrong cluster: that node is of %s, the token of %s; `selfware-node token` there prints the right one", addr, other.Theirs, t.ClusterID)
	case errors.Is(err, mux.ErrWrongKey):
		return fmt.Errorf("cannot join through %s: wrong token: its key is not the one of cluster %s; `selfware-node token` there prints the right one", addr, t.ClusterID)
	case errors.Is(err, mux.ErrVersion):
		return fmt.Errorf("cannot join through %s: that node uses another version of the protocol; run the same version of selfware-node on all nodes", addr)
	case errors.Is(err, mux.ErrNotSelfware), errors.Is(err, mux.ErrMalformed):
		return fmt.Errorf("cannot join through %s: this is not a selfware cluster port (%s); give the cluster port of a node, 7401 by default", addr, short(err))
	}
	return nil
}

// short returns only the reason of an error.
func short(err error) string {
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

func pause(ctx context.Context) bool {
	t := time.NewTimer(retryPause)
	defer t.Stop()
	select {
	case <-t.C:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}
