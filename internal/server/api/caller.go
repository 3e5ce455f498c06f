package api

import (
	"context"
	"encoding/json"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/user"
	"strconv"
	"strings"
	"sync"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/server/peer"
)

// This file finds out who sent a request. The node that the client connected to identifies the caller,
// and passes the result to the node that answers in headerCaller. The lookup is done only when it is
// needed.

// localClient is the account of a TCP connection that root or the node's own account has opened. Proxies, tunnels, the
// relay and health checks connect with these accounts on behalf of others, so such a caller has only the role view. No grant
// can have this name.
const localClient = "a local client"

// peerKey is the context key for a function that returns the user id at the other end of a connection.
// The id is looked up once.
type peerKey struct{}

func withPeerUID(ctx context.Context, c net.Conn) context.Context {
	return context.WithValue(ctx, peerKey{}, sync.OnceValues(func() (int, error) { return peer.UID(c) }))
}

// callerKey is the context key for the function that identifies the caller of a request.
type callerKey struct{}

// withClientCaller returns a request for which callerOf identifies the client on the connection.
func withClientCaller(r *http.Request) *http.Request {
	return withCaller(r, sync.OnceValue(func() access.Caller { return identifyCaller(r) }))
}

// withForwardedCaller returns a request for which callerOf returns the caller that the forwarding node
// has named.
func withForwardedCaller(r *http.Request) *http.Request {
	return withCaller(r, func() (c access.Caller) {
		if json.Unmarshal([]byte(r.Header.Get(headerCaller)), &c) != nil {
			return access.Caller{} // a caller without rights
		}
		return c
	})
}

// ByNode marks a request that a node sends over the cluster port on its own behalf, not on behalf of a
// client.
func ByNode(r *http.Request) { r.Header.Set(headerCaller, `{"root":true}`) }

func withCaller(r *http.Request, who func() access.Caller) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), callerKey{}, who))
}

func callerOf(ctx context.Context) access.Caller {
	if who, ok := ctx.Value(callerKey{}).(func() access.Caller); ok {
		return who()
	}
	return access.Caller{}
}

func identifyCaller(r *http.Request) access.Caller {
	var c access.Caller
	if at, err := netip.ParseAddrPort(r.RemoteAddr); err == nil {
		c.Address = at.Addr().Unmap().WithZone("")
	}
	here := false
	if find, ok := r.Context().Value(peerKey{}).(func() (int, error)); ok {
		uid, err := find()
		here = err == nil
		switch isOwner := uid == 0 || uid == os.Getuid(); {
		case !here:
		case !isOwner:
			c.Account, c.Root = accountName(uid), isOverUnixSocket(r)
		case isOverUnixSocket(r):
			c.Account, c.Root = loginAccount(r, uid), true
		default:
			c.Account = localClient
		}
	}
	if conn, ok := r.Context().Value(connKey{}).(*clientConn); ok {
		c.Passed = conn.hasProxyHeader
	}
	for _, name := range []string{"Forwarded", "X-Forwarded-For", "Via"} {
		c.Passed = c.Passed || len(r.Header.Values(name)) > 0
	}
	if scheme, word, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		c.Credential = access.Hash(strings.TrimSpace(word))
	}
	c.Clear = r.TLS == nil && !here
	return c
}

// loginAccount returns the account that the client process originally logged in with, for example before
// sudo. It returns "" if that account is unknown or is uid itself.
func loginAccount(r *http.Request, uid int) string {
	if conn, ok := r.Context().Value(connKey{}).(net.Conn); ok {
		if login, ok := peer.LoginUID(conn); ok && login != uid {
			return accountName(login)
		}
	}
	return ""
}

// isOverUnixSocket reports whether a request arrived on a unix socket. The file mode of the socket
// controls who may use it.
func isOverUnixSocket(r *http.Request) bool {
	addr, ok := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	return ok && addr.Network() == "unix"
}

// accountName returns the name of a local account, or its user id if it has no name.
func accountName(uid int) string {
	id := strconv.Itoa(uid)
	if u, err := user.LookupId(id); err == nil {
		return u.Username
	}
	return id
}
