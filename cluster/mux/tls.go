package mux

import (
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"sync"
	"syscall"

	"github.com/selfware/selfware/keys"
)

const (
	tlsRecord  = 0x16 // the first byte of a TLS connection; that of a hello is 's'
	tlsPurpose = "selfware/2"
	// bindingLabel names the key material of a TLS connection that is part of the transcript.
	bindingLabel = "EXPORTER-selfware-cluster-port"
	// maxClear bounds the addresses of TLS.clear.
	maxClear = 4096
)

// canEncrypt ends the nonce of a dialer that speaks in clear, but could encrypt, as TLS 1.3 marks
// downgrades (RFC 8446, section 4.1.3). The MACs protect it.
var canEncrypt = []byte("can TLS\x01")

var (
	// errNoTLS: the other side does not speak TLS.
	errNoTLS = errors.New("the other side does not encrypt")
	// errMustEncrypt: the other side speaks TLS, as this one does, but was asked in clear.
	errMustEncrypt = errors.New("the other side wants to encrypt")
)

// TLS encrypts connections if both sides can, and has the keys with which they know each other (SetKeys).
// The zero value is ready: the token alone decides who is there. The port and the dialer of a node
// share one; it must not be copied.
type TLS struct {
	mu    sync.Mutex
	keys  Keys
	known Known
	cfg   *tls.Config // made when it is first needed, and by SetKeys
	// clear has the addresses at which a node has answered that cannot encrypt.
	clear map[string]bool
	// dialled has the connections of all dialers.
	dialled openConns
}

// isClear tells whether a node that cannot encrypt was last at addr.
func (t *TLS) isClear(addr string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.clear[addr] && len(t.keys.CA) == 0
}

func (t *TLS) note(addr string, clear bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !clear {
		delete(t.clear, addr)
		return
	}
	if t.clear == nil || len(t.clear) >= maxClear {
		t.clear = make(map[string]bool) // each of them costs one more attempt
	}
	t.clear[addr] = true
}

// config is that of both sides.
func (t *TLS) config() (cfg *tls.Config, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.cfg == nil {
		t.cfg, err = newConfig(t.keys)
	}
	return t.cfg, err
}

// newConfig makes a configuration for keys. TLS proves that the other end has the key of the certificate
// that it shows; what that is worth is for TLS.judge to say.
func newConfig(k Keys) (*tls.Config, error) {
	shown, err := k.shown()
	return &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{tlsPurpose}, SessionTicketsDisabled: true,
		Certificates: []tls.Certificate{shown}, ClientAuth: tls.RequestClientCert, InsecureSkipVerify: true,
	}, err
}

// shown is what this node shows: the certificate that it has from the CA, with those that lead from earlier
// CAs to that one, or else one that it signs itself.
func (k Keys) shown() (c tls.Certificate, err error) {
	node := k.Node
	if node == nil {
		if node, err = keys.NewNodeKey(); err != nil {
			return c, err
		}
	}
	c.PrivateKey = node.Signer()
	if len(k.Certificate) == 0 {
		template := &x509.Certificate{SerialNumber: big.NewInt(1)}
		own, err := x509.CreateCertificate(rand.Reader, template, template, node.Signer().Public(), node.Signer())
		c.Certificate = [][]byte{own}
		return c, err
	}
	if c.Leaf, err = x509.ParseCertificate(k.Certificate); err != nil {
		return c, err
	}
	if !bytes.Equal(c.Leaf.RawSubjectPublicKeyInfo, node.Public()) {
		return c, errors.New("the certificate is for another key than that of this node")
	}
	c.Certificate = [][]byte{k.Certificate}
	for _, der := range k.CA {
		ca, err := x509.ParseCertificate(der)
		if err != nil {
			return c, err
		}
		if ca.CheckSignatureFrom(ca) != nil {
			c.Certificate = append(c.Certificate, der)
		}
	}
	return c, nil
}

// line is a connection during the handshake. In clear it has nothing but that.
type line struct {
	net.Conn
	// binding is what only the two ends of this TLS connection know (channel binding, RFC 9266).
	// Somebody in the middle has two connections, and so two bindings.
	binding []byte
	shown   []*x509.Certificate // by the other end
}

func encrypted(c *tls.Conn) (line, error) {
	state := c.ConnectionState()
	binding, err := state.ExportKeyingMaterial(bindingLabel, nil, macSize)
	return line{c, binding, state.PeerCertificates}, err
}

// encryptDialed runs the dialer's side of TLS.
func (t *TLS) encryptDialed(nc net.Conn) (line, error) {
	cfg, err := t.config()
	if err != nil {
		return line{}, err
	}
	c := tls.Client(nc, cfg)
	if err := c.Handshake(); err != nil {
		var other tls.RecordHeaderError
		if err = hungUp(err); errors.Is(err, ErrHungUp) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) || errors.As(err, &other) {
			err = fmt.Errorf("%w: %w", errNoTLS, err)
		}
		return line{}, err
	}
	return encrypted(c)
}

// encryptAccepted runs the mux's side of TLS, if the dialer speaks it.
func (m *Mux) encryptAccepted(h *handshake) (line, error) {
	if m.cfg.TLS == nil {
		return line{Conn: h.conn}, nil
	}
	begun := &begunConn{Conn: h.conn, first: make([]byte, 1)}
	if _, err := io.ReadFull(h.conn, begun.first); err != nil {
		return line{}, hungUp(err)
	}
	if begun.first[0] != tlsRecord {
		return line{Conn: begun}, nil
	}
	cfg, err := m.cfg.TLS.config()
	if err != nil {
		return line{}, err
	}
	cfg = cfg.Clone()
	cfg.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		m.pending.computes(h)
		m.places <- struct{}{}
		begun.answered = func() { <-m.places; m.pending.answers(h) }
		return nil, nil
	}
	c := tls.Server(begun, cfg)
	err = c.Handshake()
	begun.answer() // if it has not come to that
	if err != nil {
		return line{}, hungUp(err)
	}
	return encrypted(c)
}

// begunConn is a connection whose first byte was read already.
type begunConn struct {
	net.Conn
	first    []byte
	answered func() // called once, when the first answer has been computed; nil: nothing
}

// NetConn returns the connection that the listener has accepted.
func (c *begunConn) NetConn() net.Conn { return c.Conn }

func (c *begunConn) Read(p []byte) (int, error) {
	if len(c.first) == 0 || len(p) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.first)
	c.first = c.first[n:]
	return n, nil
}

func (c *begunConn) Write(p []byte) (int, error) {
	c.answer()
	return c.Conn.Write(p)
}

func (c *begunConn) answer() {
	if f := c.answered; f != nil {
		c.answered = nil
		f()
	}
}
