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
	"github.com/selfware/selfware/api/peer"
)

// This file finds out who sends a request. The node that the caller has reached knows it, and tells
// the node that answers (headerCaller). Nobody looks before it matters.

// peerKey is for the account at the other end of a connection, which is looked up once.
type peerKey struct{}

func withPeer(ctx context.Context, c net.Conn) context.Context {
	return context.WithValue(ctx, peerKey{}, sync.OnceValues(func() (int, error) { return peer.UID(c) }))
}

// callerKey is for the function that finds out who sent a request.
type callerKey struct{}

// fromClient prepares a request for callerOf.
func fromClient(r *http.Request) *http.Request {
	return withCaller(r, sync.OnceValue(func() access.Caller { return identify(r) }))
}

// fromNode is fromClient for a request that a node forwards.
func fromNode(r *http.Request) *http.Request {
	return withCaller(r, func() (c access.Caller) {
		if json.Unmarshal([]byte(r.Header.Get(headerCaller)), &c) != nil {
			return access.Caller{} // nobody
		}
		return c
	})
}

// ByNode marks a request that a node sends over the cluster port for itself, not for somebody else.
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

func identify(r *http.Request) access.Caller {
	var c access.Caller
	if at, err := netip.ParseAddrPort(r.RemoteAddr); err == nil {
		c.Address = at.Addr().Unmap().WithZone("")
	}
	here := false
	if find, ok := r.Context().Value(peerKey{}).(func() (int, error)); ok {
		uid, err := find()
		here = err == nil
		switch {
		case !here:
		case uid == 0, uid == os.Getuid():
			c.Account, c.Root = loggedIn(r, uid), true
		default:
			c.Account, c.Root = account(uid), overSocket(r)
		}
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

// loggedIn names the person behind a user id, as after sudo; empty if there is no other one.
func loggedIn(r *http.Request, uid int) string {
	if conn, ok := r.Context().Value(connKey{}).(net.Conn); ok {
		if login, ok := peer.LoginUID(conn); ok && login != uid {
			return account(login)
		}
	}
	return ""
}

// overSocket: the mode of the node's sockets says who may use them.
func overSocket(r *http.Request) bool {
	addr, ok := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	return ok && addr.Network() == "unix"
}

// account returns the name of an account of this machine, or its number if it has none.
func account(uid int) string {
	id := strconv.Itoa(uid)
	if u, err := user.LookupId(id); err == nil {
		return u.Username
	}
	return id
}
