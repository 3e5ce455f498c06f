package mux

import (
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"
	"net"
	"sync"

	"github.com/selfware/selfware/internal/base/keys"
	"github.com/selfware/selfware/internal/base/netconn"
)

const (
	tlsPurpose = "selfware/2"
	// bindingLabel names the key material of a TLS connection that is part of the transcript.
	bindingLabel = "EXPORTER-selfware-cluster-port"
)

// TLS encrypts connections, and holds the keys with which nodes authenticate
// each other (SetKeys). The zero value is ready for use; then only the token authenticates. The port and
// the dialer of a node share one TLS, which must not be copied.
type TLS struct {
	mu    sync.Mutex
	keys  Keys
	known Known
	cfg   *tls.Config // made when it is first needed, and by SetKeys
	// dialled holds the connections of all dialers that use this TLS.
	dialled openConns
}

// config returns the TLS configuration, which is the same for dialing and accepting.
func (t *TLS) config() (cfg *tls.Config, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.cfg == nil {
		t.cfg, err = newTLSConfig(t.keys)
	}
	return t.cfg, err
}

// newTLSConfig builds a configuration for k. TLS only proves that the other end has the key of the
// certificate that it presents. TLS.authenticatePeer decides whether to trust that key.
func newTLSConfig(k Keys) (*tls.Config, error) {
	shown, err := k.certificateChain()
	return &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{tlsPurpose}, SessionTicketsDisabled: true,
		Certificates: []tls.Certificate{shown}, ClientAuth: tls.RequestClientCert, InsecureSkipVerify: true,
	}, err
}

// certificateChain returns the certificates that this node presents: its certificate from the CA,
// followed by those that link earlier CAs to the current CA. A node without such a certificate presents
// a self-signed one.
func (k Keys) certificateChain() (c tls.Certificate, err error) {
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

// handshakeConn is a connection during the handshake. Without TLS, only Conn is set.
type handshakeConn struct {
	net.Conn
	// binding is a secret that only the two ends of this TLS connection share (channel binding, RFC
	// 9266). An attacker in the middle has two connections, and so two different bindings.
	binding   []byte
	peerCerts []*x509.Certificate
}

// runTLSHandshake runs either side of TLS.
func runTLSHandshake(c *tls.Conn) (handshakeConn, error) {
	if err := c.Handshake(); err != nil {
		if other, ok := errors.AsType[tls.RecordHeaderError](err); ok {
			err = fmt.Errorf("%w: it says %q", ErrNotSelfware, other.RecordHeader)
		}
		return handshakeConn{}, eofToHungUp(err)
	}
	state := c.ConnectionState()
	binding, err := state.ExportKeyingMaterial(bindingLabel, nil, macSize)
	return handshakeConn{c, binding, state.PeerCertificates}, err
}

// encryptDialed runs the dialer's side of TLS.
func (t *TLS) encryptDialed(nc net.Conn) (handshakeConn, error) {
	cfg, err := t.config()
	if err != nil {
		return handshakeConn{}, err
	}
	return runTLSHandshake(tls.Client(netconn.WithBatching(nc), cfg))
}

// encryptAccepted runs the mux's side of TLS.
func (m *Mux) encryptAccepted(h *handshake) (handshakeConn, error) {
	if m.cfg.TLS == nil {
		return handshakeConn{Conn: h.conn}, nil
	}
	cfg, err := m.cfg.TLS.config()
	if err != nil {
		return handshakeConn{}, err
	}
	begun := &answeringConn{Conn: h.conn}
	cfg = cfg.Clone()
	cfg.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		m.pending.markComputing(h)
		m.cpuSlots <- struct{}{}
		begun.onAnswered = func() { <-m.cpuSlots; m.pending.markWaiting(h) }
		return nil, nil
	}
	defer begun.notifyAnswered() // in case the handshake fails before it writes anything
	return runTLSHandshake(tls.Server(begun, cfg))
}

// answeringConn is an accepted connection that reports its first write.
type answeringConn struct {
	net.Conn
	onAnswered func() // if set, called once when the first answer has been computed
}

var _ netconn.Wrapper = (*answeringConn)(nil)

// NetConn returns the connection that the listener has accepted.
func (c *answeringConn) NetConn() net.Conn { return c.Conn }

func (c *answeringConn) Write(p []byte) (int, error) {
	c.notifyAnswered()
	return c.Conn.Write(p)
}

func (c *answeringConn) notifyAnswered() {
	if f := c.onAnswered; f != nil {
		c.onAnswered = nil
		f()
	}
}
