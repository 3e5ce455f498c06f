package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"time"

	"github.com/selfware/selfware/internal/base/ownnode"
	"github.com/selfware/selfware/supervisor/breaker"
)

const (
	// defaultPort is the port of a node's API.
	defaultPort = "7402"
	// dialTimeout limits connecting, and separately the TLS handshake, when there are several nodes to
	// try.
	dialTimeout = 5 * time.Second
	// continueTimeout is how long a streamed body waits for the node to ask for it. A proxy may never ask.
	continueTimeout = 2 * time.Second
)

// Config selects the node to use. Set either API or Socket.
type Config struct {
	// API is the node's API: "10.0.0.1", "10.0.0.1:7402" or "http://10.0.0.1:7402". A node that is embedded
	// in this program is reached over its unix socket if this is its Self().API.
	API string
	// Addresses are APIs of other nodes of the cluster. They are tried in turn when a node cannot be
	// reached, and the one that answers is used from then on.
	Addresses []string
	// Switched, if set, is called with API or one of Addresses when the client begins to try that node first. Use it as
	// API next time, so as not to wait for a dead node again. It may be called from any goroutine.
	Switched func(address string)
	// Dial, if set, opens the connections to the nodes, for example through a tunnel. It receives API or one of
	// Addresses, which may then have any form. It needs CA, and must limit its own time. No proxy is used.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	// CA is the certificate of the cluster's CA, in PEM. With it, requests are encrypted, and only nodes
	// with a certificate from this CA are accepted. The name and dates in a node's certificate are not
	// checked, because addresses change and clocks can be wrong. It must be a certificate for the API,
	// which worker nodes never get.
	CA []byte
	// NewCA, if set, is called with the certificate of a new CA that succeeds the known CA, as after
	// `selfware-node rotate`. Use it as CA next time, because the following CA can be verified only with
	// this one. It may be called several times, from any goroutine.
	NewCA func(ca []byte)
	// Credential is what `selfware-node access add NAME --print` has printed. Without CA, it is sent to
	// this machine only.
	Credential string
	// Socket is the path of the node's unix socket. Root has all rights only there.
	Socket string
	// Timeout limits one request, except streams. 0 is 30 s.
	Timeout time.Duration
	// HTTP is used to send the requests, if the node can only be reached in a special way. Its
	// timeout must be 0, because of streams.
	HTTP *http.Client
	// By says who asks, and is recorded; "api" if empty.
	By string
	// Breaker, if set, is a circuit breaker for this node. After the node could not be reached
	// five times in a row (with the default configuration), requests fail at once with
	// breaker.ErrCircuitOpen for 30 s. Any answer counts as reached. This helps programs with
	// many callers, which should not all wait for a node that is gone. Callers that wait for a
	// node to come back, such as selfware-node's own commands, are better off without.
	Breaker *breaker.CircuitBreaker
}

// Validate reports what is wrong.
func (c Config) Validate() error {
	switch {
	case c.API == "" && c.Socket == "":
		return errors.New("cannot reach a node without its address or its socket")
	case c.API != "" && c.Socket != "":
		return errors.New("cannot use an address and a socket at once")
	case c.HTTP != nil && (c.API == "" || c.HTTP.Timeout != 0):
		return errors.New("cannot use an HTTP client that has a timeout, or without an address")
	case c.API == "" && len(c.Addresses) > 0:
		return errors.New("cannot use additional addresses without a main address")
	case c.CA != nil && (c.Socket != "" || c.HTTP != nil):
		return errors.New("cannot use the certificate of a CA with a socket, or with an HTTP client")
	case c.Dial != nil && c.CA == nil:
		return errors.New("cannot use a dial function without the certificate of the cluster's CA")
	case c.Timeout < 0:
		return errors.New("cannot use a negative timeout")
	case c.Socket != "":
		return nil
	}
	for _, addr := range append([]string{c.API}, c.Addresses...) {
		if err := c.validateAddress(addr); err != nil {
			return err
		}
	}
	_, err := c.tlsConfig()
	return err
}

func (c Config) validateAddress(addr string) error {
	u, err := url.Parse(apiURL(addr, c.CA != nil))
	isWebURL := err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != ""
	switch {
	case c.Dial != nil:
		return nil
	case !isWebURL || u.Path != "" || u.RawQuery != "":
		return fmt.Errorf("cannot use %q as the address of a node: write host:port, such as 127.0.0.1:7402", addr)
	case c.HTTP != nil:
		return nil // the HTTP client handles encryption itself
	case u.Scheme == "https" && c.CA == nil:
		return fmt.Errorf("cannot encrypt to %s without the certificate of the cluster's CA", addr)
	case u.Scheme == "http" && c.CA != nil:
		return fmt.Errorf("cannot encrypt to %s: write the address without http://", addr)
	case u.Scheme == "http" && c.Credential != "" && !isLoopbackHost(u.Hostname()):
		return fmt.Errorf("cannot send a credential to %s without encryption: give the certificate of the cluster's CA, too", addr)
	}
	return nil
}

func isLoopbackHost(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}

// New returns a client. It does not connect yet.
func New(cfg Config) (*Client, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.Timeout = cmp.Or(cfg.Timeout, 30*time.Second)
	c := &Client{cfg: cfg, nodes: newNodeList(cfg, cfg.CA != nil), http: cfg.HTTP}
	if cfg.HTTP != nil {
		return c, nil
	}
	transport := &http.Transport{
		MaxIdleConnsPerHost: 4, IdleConnTimeout: 30 * time.Second, DisableCompression: true,
		Proxy: proxyUnlessOwnNode, DialContext: dialNode(0), ExpectContinueTimeout: continueTimeout,
	}
	transport.TLSClientConfig, _ = cfg.tlsConfig() // Validate has checked it
	c.http = &http.Client{Transport: transport}
	switch {
	case cfg.Socket != "":
		transport.Proxy = nil
		transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
			var d net.Dialer
			return d.DialContext(ctx, "unix", cfg.Socket)
		}
	case cfg.Dial != nil:
		c.nodes.useDialFunc(transport, cfg.Dial)
	case len(cfg.Addresses) > 0: // there are others to ask
		transport.DialContext = dialNode(dialTimeout)
		transport.TLSHandshakeTimeout = dialTimeout
	}
	return c, nil
}

// dialNode returns the dial function of a transport. It uses the unix socket of a node that is embedded in this program.
func dialNode(timeout time.Duration) func(ctx context.Context, network, address string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		if socket := ownnode.Socket(address); socket != "" {
			network, address = "unix", socket
		}
		return (&net.Dialer{Timeout: timeout}).DialContext(ctx, network, address)
	}
}

func proxyUnlessOwnNode(r *http.Request) (*url.URL, error) {
	if ownnode.Socket(r.URL.Host) != "" {
		return nil, nil
	}
	return http.ProxyFromEnvironment(r)
}

// Close closes idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }
