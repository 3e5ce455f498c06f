package api

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"strings"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/internal/cmdline"
	"github.com/selfware/selfware/link"
	"github.com/selfware/selfware/relay"
	"github.com/selfware/selfware/tree"
)

// This file has the routes that are answered by the relay of the node that receives the request, and the tunnel
// to a port. They need no leader.

type portHealthInput struct {
	Path string `path:"path" maxLength:"8192" doc:"Path of a child, with :NAME for one of its ports; else its first published one" example:"shop/api:http"`
}

// PortInput is the input of a request about one port.
type PortInput struct {
	Path string `query:"path" required:"true" maxLength:"8192" doc:"Path of a child, with :NAME for one of its ports; else its first one" example:"shop/store"`
}

func (in *PortInput) port() string { return in.Path }

type connectInput struct {
	PortInput
	Upgrade string `header:"Upgrade" required:"true" enum:"selfware-port" doc:"The protocol to switch to"`
}

// bareStatus is an answer without a body.
type bareStatus struct{ Status int }

func (s *Server) relayRoutes() {
	const taken, told = "/v1/ports/{path...}", "/v1/ports/{path}/health"
	health := get("port-health", taken, "ports", "Whether a connection to this node would find a program that is ready: 200 or 503, without a body")
	health.Description, health.DefaultStatus = "For load balancers. A port without `publish` takes the role view.", http.StatusOK
	add(s, local, access.None, health, s.portHealth)
	s.tell(taken, told)
	add(s, local, access.View, get("connections", "/v1/connections", "ports", "How many clients on this node are connected to each port, and how many wait"), s.connections)
	add(s, local, access.Operate, get("check-connect", "/v1/connect", "ports", "The port that a POST would connect to, if the caller may"), s.checkConnect)
	connect := op(http.MethodPost, "connect", "/v1/connect", "ports", "Turn this connection into one to a port")
	connect.Description = "After the answer 101 each side sends chunks, as in the chunked coding of HTTP/1.1. A last chunk, without a trailer, ends its direction."
	connect.DefaultStatus = http.StatusSwitchingProtocols
	add(s, tunnel, access.Operate, connect, s.connect)
}

// address returns the first address that use may mean and that is preferred, or else the first at all.
func (s *Server) address(use string, prefer func(*link.Address) bool) (found *link.Address, err error) {
	if s.cfg.Relay == nil {
		return nil, notFound("this node is embedded in a program, and serves no ports: ask another")
	}
	all := s.cfg.Relay.Addresses()
	for i := range all {
		if a := &all[i]; a.Is(use) && (found == nil || !prefer(found) && prefer(a)) {
			found = a
		}
	}
	if found == nil {
		return nil, notFound("there is no port %.200q; `selfware-node ports` lists them", use)
	}
	return found, nil
}

func (s *Server) portHealth(ctx context.Context, in *portHealthInput) (*bareStatus, error) {
	use, is := strings.CutSuffix(in.Path, "/health")
	if !is {
		return nil, notFound("there is only /v1/ports/PATH/health")
	}
	a, err := s.address(use, func(a *link.Address) bool { return a.Publish != 0 })
	label := tree.UnpublishedLabel
	if err != nil || a.Publish == 0 {
		r := &http.Request{Method: http.MethodGet}
		rights, p := s.allowed(r.WithContext(ctx), rule{kind: local, role: access.View})
		if label = tree.TakenLabel; p != nil {
			return nil, p
		}
		if err := s.within(rights, &PathInput{Path: use}); err != nil {
			return nil, err
		}
	}
	if err != nil {
		return nil, err
	}
	usage, err := s.cfg.Relay.Ask(ctx, relay.Request{Check: a.ID()})
	if err != nil || !usage[a.ID()].Serves || s.cfg.Relay.Labels(nil)[label+a.ID()] != "" {
		return &bareStatus{http.StatusServiceUnavailable}, nil
	}
	return &bareStatus{http.StatusOK}, nil
}

func (s *Server) connections(ctx context.Context, in *Asked) (*answer[map[string]PortClients], error) {
	all := &answer[map[string]PortClients]{s.index(), map[string]PortClients{}}
	if s.cfg.Relay == nil || len(s.cfg.Relay.Addresses()) == 0 {
		return all, nil
	}
	usage, err := s.cfg.Relay.Ask(ctx, relay.Request{Usage: true})
	if err != nil {
		return nil, newProblem(http.StatusBadGateway, CodeUnreachable, err.Error())
	}
	for id, u := range usage {
		if in.shows(id) {
			all.Body[id] = PortClients{Open: u.Open, Held: u.Held}
		}
	}
	return all, nil
}

func (s *Server) tcpAddress(use string) (*link.Address, error) {
	a, err := s.address(use, func(a *link.Address) bool { return a.Protocol != tree.ProtocolUDP })
	if err == nil && a.Protocol == tree.ProtocolUDP {
		err = badRequest("%s speaks UDP, which has no connections", a.ID())
	}
	return a, err
}

func (s *Server) checkConnect(_ context.Context, in *PortInput) (*answer[PortAddress], error) {
	a, err := s.tcpAddress(in.Path)
	if err != nil {
		return nil, err
	}
	return &answer[PortAddress]{s.index(), portAddress(&a.Address)}, nil
}

// dialPort connects to an address as any program of this node does.
func (s *Server) dialPort(ctx context.Context, use string) (*net.TCPConn, error) {
	a, err := s.tcpAddress(use)
	if err != nil {
		return nil, err
	}
	var conn net.Conn
	switch usage, failed := s.cfg.Relay.Ask(ctx, relay.Request{Usage: true}); {
	case !a.Wanted:
		err = errors.New("it is not to run; see `" + cmdline.Format("why", a.Path) + "`")
	case failed != nil:
		err = failed
	case usage[a.ID()].Listens != a.HostPort(): // whoever does would take the caller for the user of this node
		err = errors.New("node " + s.cfg.Self.Name + " does not listen for it; see `selfware-node ports`")
	default:
		conn, err = new(net.Dialer).DialContext(ctx, "tcp", a.HostPort())
	}
	if err != nil {
		return nil, newProblem(http.StatusBadGateway, CodeUnreachable, "cannot connect to "+a.ID()+": "+err.Error())
	}
	return conn.(*net.TCPConn), nil
}

func (s *Server) connect(ctx context.Context, in *connectInput) (*huma.StreamResponse, error) {
	port, err := s.dialPort(ctx, in.Path)
	if err != nil {
		return nil, err
	}
	s.log.Info("a client of the API connects to a port", "port", in.Path, "by", visitOf(ctx).rights.Name, "from", callerOf(ctx).Address)
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		defer port.Close()
		_, w := humago.Unwrap(hc)
		w.WriteHeader(http.StatusSwitchingProtocols)
		conn, buffered, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		_ = conn.SetDeadline(time.Time{})
		_ = NewTunnel(io.MultiReader(io.LimitReader(buffered, int64(buffered.Reader.Buffered())), conn), conn).Join(ctx, port)
	}}, nil
}

// TunnelProtocol is the value of the header Upgrade with which a client asks for a Tunnel.
const TunnelProtocol = "selfware-port"

// Tunnel is a connection to a port through the API. Its bytes travel in chunks, so that each direction can end
// by itself, and one that breaks off is not taken for one that has ended: Read then returns another error than io.EOF.
type Tunnel struct {
	io.Reader
	io.Closer
	out    *bufio.Writer
	chunks io.WriteCloser
}

// NewTunnel makes one of the two directions of a connection that has switched protocols.
func NewTunnel(in io.Reader, out io.WriteCloser) *Tunnel {
	w := bufio.NewWriter(out)
	return &Tunnel{Reader: httputil.NewChunkedReader(in), Closer: out, out: w, chunks: httputil.NewChunkedWriter(w)}
}

// Write implements io.Writer.
func (t *Tunnel) Write(p []byte) (int, error) {
	n, _ := t.chunks.Write(p) // Flush has the same error
	return n, t.out.Flush()
}

// CloseWrite says that nothing more comes.
func (t *Tunnel) CloseWrite() error {
	_ = t.chunks.Close()
	return t.out.Flush()
}

// lastWords is how long one direction of a tunnel may go on after the other has failed.
const lastWords = 100 * time.Millisecond

// Join passes bytes both ways until both directions have ended, and closes both connections. After an error, or
// when ctx ends, conn is reset.
func (t *Tunnel) Join(ctx context.Context, conn *net.TCPConn) (err error) {
	_ = conn.SetLinger(0)
	end := func() { conn.Close(); t.Close() }
	defer end()
	defer context.AfterFunc(ctx, end)()
	ended := make(chan error)
	pump := func(to io.Writer, from io.Reader, closeWrite func() error) {
		_, err := io.Copy(to, from)
		if err == nil {
			err = closeWrite()
		}
		ended <- err
	}
	var both sync.WaitGroup
	defer both.Wait()
	both.Go(func() { pump(t, conn, t.CloseWrite) })
	both.Go(func() { pump(conn, t, conn.CloseWrite) })
	if err = <-ended; err != nil {
		defer time.AfterFunc(lastWords, end).Stop()
		<-ended
	} else if err = <-ended; err == nil {
		_ = conn.SetLinger(-1)
	}
	return err
}
