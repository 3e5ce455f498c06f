package api

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/wire/link"
	"github.com/selfware/selfware/tree"
)

// This file has the routes that are answered by the relay of the node that receives the request, and the tunnel
// to a port. They need no leader.

type portHealthInput struct {
	Path string `path:"path" maxLength:"8192" doc:"Path of a child, with :NAME for one of its ports. The default is its first published port" example:"shop/api:http"`
}

// PortInput is the input of a request about one port.
type PortInput struct {
	Path string `query:"path" required:"true" maxLength:"8192" doc:"Path of a child, with :NAME for one of its ports. The default is its first port" example:"shop/store"`
}

func (in *PortInput) portPath() string { return in.Path }

type connectInput struct {
	PortInput
	Upgrade string `header:"Upgrade" required:"true" enum:"selfware-port" doc:"The protocol to switch to"`
}

// bareStatus is an answer without a body.
type bareStatus struct{ Status int }

// findAddress returns the first address that matches portName and satisfies prefer, or else the first
// address that matches portName.
func (s *Server) findAddress(portName string, prefer func(*link.Address) bool) (found *link.Address, err error) {
	if s.cfg.Relay == nil {
		return nil, notFound("this node is embedded in a program, and serves no ports: ask another node")
	}
	child, _, _ := strings.Cut(portName, ":")
	for _, a := range s.cfg.Relay.Addresses() {
		a.Address = a.OfInstance(child)
		if a.Is(portName) && (found == nil || !prefer(found) && prefer(&a)) {
			found = &a
		}
	}
	switch {
	case found == nil:
		return nil, notFound("there is no port %.200q; `selfware-node ports` lists them", portName)
	case found.IsOfPool():
		return nil, badRequest("%s is a named pool; choose one of its instances, as in %[1]s/NAME", found.Path)
	}
	return found, nil
}

func (s *Server) getPortHealth(ctx context.Context, in *portHealthInput) (*bareStatus, error) {
	use, is := strings.CutSuffix(in.Path, "/health")
	if !is {
		return nil, notFound("there is only /v1/ports/PATH/health")
	}
	a, err := s.findAddress(use, func(a *link.Address) bool { return a.Publish != 0 || a.HasURL })
	label := tree.UnpublishedLabel
	if err != nil || a.Publish == 0 && !a.HasURL || a.Pool != "" {
		r := &http.Request{Method: http.MethodGet}
		rights, p := s.admission.authorizeRequest(r.WithContext(ctx), routeRule{kind: local, role: access.View})
		label = tree.TakenLabel
		if p != nil {
			return nil, p
		}
		if err := s.checkTreeScope(rights, &PathInput{Path: use}); err != nil {
			return nil, err
		}
	}
	if err != nil {
		return nil, err
	}
	usage, err := s.cfg.Relay.Ask(ctx, relay.Request{Check: a.ID()})
	fault := s.cfg.Relay.Labels(nil)[label+a.ID()]
	cannotListen := fault != "" && !strings.Contains(fault, tree.OnlyIPv6) // in that case, other instances may serve
	if err != nil || !usage[a.ID()].Serves || cannotListen {
		return &bareStatus{http.StatusServiceUnavailable}, nil
	}
	return &bareStatus{http.StatusOK}, nil
}

func (s *Server) getConnections(ctx context.Context, in *Asked) (*answer[map[string]apitype.PortClients], error) {
	all := &answer[map[string]apitype.PortClients]{s.replicaIndex(), map[string]apitype.PortClients{}}
	if s.cfg.Relay == nil || len(s.cfg.Relay.Addresses()) == 0 {
		return all, nil
	}
	usage, err := s.cfg.Relay.Ask(ctx, relay.Request{Usage: true})
	if err != nil {
		return nil, newProblem(http.StatusBadGateway, apitype.CodeUnreachable, err.Error())
	}
	for id, u := range usage {
		if in.mayShow(id) {
			all.Body[id] = apitype.PortClients{Open: u.Open, Held: u.Held}
		}
	}
	return all, nil
}

func (s *Server) findTCPAddress(portName string) (*link.Address, error) {
	a, err := s.findAddress(portName, func(a *link.Address) bool { return a.Protocol != tree.ProtocolUDP })
	if err == nil && a.Protocol == tree.ProtocolUDP {
		err = badRequest("%s speaks UDP, which has no connections", a.ID())
	}
	return a, err
}

func (s *Server) checkConnect(ctx context.Context, in *PortInput) (*answer[apitype.PortAddress], error) {
	a, err := s.findTCPAddress(in.Path)
	if err != nil {
		return nil, err
	}
	if a.Pool != "" { // only the relay knows the names on every node
		usage, err := s.cfg.Relay.Ask(ctx, relay.Request{Open: a.ID()})
		if err == nil && usage[a.ID()].Listens == "" {
			return nil, notFound("cannot connect to %s: %s", a.ID(), describeUnknownName(a.Pool))
		}
	}
	return &answer[apitype.PortAddress]{s.replicaIndex(), portAddress(&a.Address)}, nil
}

func describeUnknownName(pool string) string {
	return "its pool has no such name; `" + cmdline.Format("instances list", pool) + "` lists the names"
}

// dialPort connects to an address as any program of this node does.
func (s *Server) dialPort(ctx context.Context, portName string) (*net.TCPConn, error) {
	a, err := s.findTCPAddress(portName)
	if err != nil {
		return nil, err
	}
	var conn net.Conn
	request, isOnMachine := relay.Request{Usage: true}, a.At != 0 && a.Pool == ""
	if !isOnMachine {
		request = relay.Request{Open: a.ID()}
	}
	usage, failed := s.cfg.Relay.Ask(ctx, request)
	switch listens := usage[a.ID()].Listens; {
	case !a.Wanted:
		err = errors.New("it is not supposed to be running; see `" + cmdline.Format("why", a.Path) + "`")
	case failed != nil:
		err = failed
	case listens == "" && a.Pool != "":
		err = errors.New(describeUnknownName(a.Pool))
	case listens == "" || isOnMachine && listens != a.HostPort(): // whoever listens there instead would mistake the caller for the user of this node
		err = errors.New("node " + s.cfg.Self.Name + " does not listen for it; see `selfware-node ports`")
	default:
		conn, err = new(net.Dialer).DialContext(ctx, "tcp", listens)
	}
	if err != nil {
		return nil, newProblem(http.StatusBadGateway, apitype.CodeUnreachable, "cannot connect to "+a.ID()+": "+err.Error())
	}
	return conn.(*net.TCPConn), nil
}

func (s *Server) openTunnel(ctx context.Context, in *connectInput) (*huma.StreamResponse, error) {
	port, err := s.dialPort(ctx, in.Path)
	if err != nil {
		return nil, err
	}
	s.log.Info("a client of the API connects to a port", "port", in.Path, "by", requestInfoOf(ctx).rights.Name, "from", callerOf(ctx).Address)
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		defer port.Close()
		_, w := humago.Unwrap(hc)
		if client, err := switchProtocol(w, apitype.TunnelProtocol); err == nil {
			_ = apitype.NewTunnel(client, client.conn).Join(ctx, port)
		}
	}}, nil
}
