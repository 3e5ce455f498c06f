package mux

import (
	"cmp"
	"context"
	"crypto/hmac"
	"errors"
	"fmt"
	"net"
	"syscall"
	"time"

	"github.com/selfware/selfware/internal/base/netconn"
)

// Dialer opens authenticated connections to the cluster ports of other nodes. Many goroutines
// may use it at once; its fields must not change meanwhile.
type Dialer struct {
	// Dial opens the plain connection. Nil means TCP.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
	// Self identifies this node.
	Self Identity
	// Starts checks whether the other node's data dir has gone back in time. Nil accepts all
	// nodes.
	Starts Starts
	// TLS encrypts the connections. It is nil only in simulations and tests.
	TLS *TLS
	// HandshakeTimeout limits the handshake, and also the dial if ctx has no deadline. Zero
	// means 5 s.
	HandshakeTimeout time.Duration
	// Probe answers AskProbe. If it is nil, such requests get no answer.
	Probe Probe
	// Answer answers Ask with one line. from is the id of the node that asks. If it is nil, questions get no answer.
	Answer func(ctx context.Context, from, question string) string
}

// DialPurpose connects to whichever node is at addr. The returned connection is a *Conn. Errors
// wrap one of this package's errors, or the error of the dial.
func (d *Dialer) DialPurpose(ctx context.Context, addr string, p Purpose) (net.Conn, error) {
	return d.DialNode(ctx, "", addr, p)
}

// DialNode is like DialPurpose, but fails with ErrWrongNode if the node at addr does not have the id
// node. An empty id accepts any node.
func (d *Dialer) DialNode(ctx context.Context, node, addr string, p Purpose) (net.Conn, error) {
	c, err := d.connect(ctx, node, addr, p)
	if err != nil {
		return nil, fmt.Errorf("cannot connect to %s for %s: %w", addr, p, err)
	}
	return c, nil
}

// connect opens a connection and runs the handshake.
func (d *Dialer) connect(ctx context.Context, node, addr string, p Purpose) (*Conn, error) {
	if err := errors.Join(d.Self.Validate(), p.validate()); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(d.HandshakeTimeout, DefaultHandshakeTimeout))
	defer cancel()
	open := d.Dial
	if open == nil {
		open = dialTCP
	}
	nc, err := open(ctx, addr)
	if err != nil {
		return nil, err
	}
	c, err := d.runHandshake(ctx, netconn.WithRawCalls(nc), p)
	if err == nil && node != "" && c.peer != node {
		err = fmt.Errorf("%w: %s was expected there, but %s is there now", ErrWrongNode, node, c.peer)
	}
	if err == nil {
		err = d.TLS.trackDialedConn(c)
	}
	if err != nil {
		nc.Close()
		return nil, err
	}
	return c, nil
}

// runHandshake runs the dialer's side of the handshake until ctx ends.
func (d *Dialer) runHandshake(ctx context.Context, nc net.Conn, p Purpose) (c *Conn, err error) {
	stop := context.AfterFunc(ctx, func() { nc.SetDeadline(time.Unix(1, 0)) })
	l := handshakeConn{Conn: nc}
	if d.TLS != nil {
		l, err = d.TLS.encryptDialed(nc)
	}
	if err == nil {
		c, err = d.exchangeHello(l, p)
	}
	if !stop() { // ctx ended, so the connection is or will be useless
		return nil, fmt.Errorf("%w in the handshake: is this a selfware port?", ctx.Err())
	}
	if errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) {
		err = fmt.Errorf("%w (%w)", ErrHungUp, err)
	}
	return c, err
}

// exchangeHello sends the hello, checks the reply and sends the dialer's MAC.
func (d *Dialer) exchangeHello(l handshakeConn, p Purpose) (*Conn, error) {
	h := newHello(d.Self, p)
	if _, err := l.Write(h.raw); err != nil {
		return nil, err
	}
	rp, err := readReply(l)
	if err != nil {
		return nil, err
	}
	if err := d.refusalError(rp, p); err != nil {
		return nil, err
	}
	byKey, err := d.TLS.authorizeListener(rp.detail, p, l.peerCerts)
	if err != nil {
		return nil, err
	}
	key := d.TLS.clusterKey(d.Self)
	if want := transcriptMAC(key, labelMux, h.raw, rp.raw, l.binding); !byKey && !hmac.Equal(want[:], rp.mac[:]) {
		return nil, ErrWrongKey
	}
	if d.Starts != nil {
		if err := d.Starts.Check(rp.detail, rp.start); err != nil {
			return nil, err
		}
		d.Starts.Note(rp.detail, rp.start)
	}
	proof := transcriptMAC(key, labelDialer, h.raw, rp.raw, l.binding)
	_, err = l.Write(proof[:])
	return &Conn{Conn: l.Conn, peer: rp.detail, purpose: p, start: rp.start, key: publicKey(l.peerCerts), byToken: !byKey}, err
}

// refusalError returns the error for a reply that refuses the connection, and nil for one that accepts
// it. A refusal is not authenticated, so it serves only as an explanation.
func (d *Dialer) refusalError(rp reply, p Purpose) error {
	switch rp.code {
	case codeAccepted:
		return nil
	case codeCluster:
		if err := checkID("cluster id", rp.detail); err != nil {
			return fmt.Errorf("%w: %w", ErrMalformed, err)
		}
		return &ClusterError{Ours: d.Self.ClusterID, Theirs: rp.detail}
	case codeStale:
		return ErrStale
	case codeRefused:
		return ErrRefused
	case codeVersion:
		return fmt.Errorf("%w: the other side does not speak %c", ErrVersion, version)
	case codeNoService:
		return fmt.Errorf("%s is %w", p, ErrNoService)
	}
	return fmt.Errorf("%w: unknown reply code %d", ErrMalformed, rp.code)
}

func dialTCP(ctx context.Context, addr string) (net.Conn, error) {
	var d net.Dialer
	return d.DialContext(ctx, "tcp", addr)
}
