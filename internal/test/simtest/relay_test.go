package simtest

import (
	"context"
	"encoding/binary"
	"net"
	"net/netip"
	"time"

	"github.com/selfware/selfware/internal/agent"
	"github.com/selfware/selfware/internal/relay"
	"github.com/selfware/selfware/internal/relay/control"
	"github.com/selfware/selfware/internal/test/simtest/simnet"
	"github.com/selfware/selfware/internal/test/simtest/simproc"
	"github.com/selfware/selfware/tree"
)

// This file gives machines their relays, and children with ports a program.

// ports is the agent.Ports of a process.
type ports struct{ *control.Controller }

// Shut implements agent.Ports. The controller stops a child with ports under its lock, and the calls of a paused
// process wait, which in a bubble nobody may do with a lock.
func (p ports) Shut(ref tree.Ref, stop func()) {
	if name := tree.TreeName(ref.Path); name != servedTree && name != siteTree && name != sleepersTree {
		p.Controller.Shut(ref, stop)
		return
	}
	p.Controller.Shut(ref, func() { go stop() })
}

// openPorts runs the controller of the machine's relay, as package node does.
func (p *process) openPorts(ctx context.Context) {
	m, s := p.m, p.m.s
	node := relay.Node{
		Cluster: m.cluster, ID: m.id, Bind: netip.MustParseAddr(m.ip), Gate: gateAt, Hold: s.hold(), Token: clusterKey,
	}
	m.relays.Boot(m.ip)
	p.ports = ports{control.New(control.Config{
		Machine: m.relays, Node: func() relay.Node { return node }, Host: m.ip, Relabel: func() {},
		Seed: uint64(m.boots) * 100, Logger: s.log.With("node", m.name+"."+p.boot, "part", "relay"),
	})}
	for _, memo := range m.procs.Memos() {
		p.ports.Adopt(memo.Text, memo.Stopping)
	}
	s.wg.Go(func() { p.ended("relay", p.ports.Run(ctx)) })
}

func (s *sim) hold() time.Duration { return tree.DefaultHold(string(s.opt.profile)) }

func (m *machine) killRelay() {
	for number := range m.relays.Relays() {
		m.relays.KillRelay(number)
		m.s.countEffectiveFault("relay-kill")
	}
}

// question is what a server is asked: when, by sim.now, and how long it is to work on it.
type question struct{ Asked, Work time.Duration }

// reply is what it answers.
type reply struct {
	Epoch       tree.Epoch
	Asked, Said time.Duration
}

// serviceTime is the usual Work.
const serviceTime = 8 * time.Millisecond

// server is a program behind a port. At its stop signal it drops the clients that it has not answered yet, and
// serves the others until it ends.
type server struct {
	tree.Ref
	s         *sim
	host      *simnet.Host
	lis       net.Listener
	signalled chan struct{}
}

func (m *machine) serve(l agent.Launch) simproc.Server {
	v := &server{Ref: l.Ref, s: m.s, host: m.relays.Loopback.Host(tree.Localhost), signalled: make(chan struct{})}
	var err error
	if v.lis, err = v.host.Listen(l.Listens[0].Number); err != nil {
		go m.s.failf("%s cannot listen on the port that it was given: %v", l.Path, err)
		return nil
	}
	go func() {
		for conn, err := v.lis.Accept(); err == nil; conn, err = v.lis.Accept() {
			go v.answer(conn.(simnet.Conn))
		}
	}()
	return v
}

func (v *server) Signal() { v.lis.Close(); close(v.signalled) }
func (v *server) End()    { v.host.Crash() }

func (v *server) answer(conn simnet.Conn) {
	defer conn.Close()
	var q question
	for drop := v.signalled; binary.Read(conn, binary.BigEndian, &q) == nil; drop = nil {
		r := reply{Epoch: v.Epoch, Asked: q.Asked}
		if v.Path == storePath {
			v.s.traffic.checkRequest(r)
		}
		if !wait(drop, q.Work) {
			return
		}
		r.Said = v.s.now()
		conn.SetLinger(-1)
		binary.Write(conn, binary.BigEndian, r)
	}
}

func (s *sim) now() time.Duration { return time.Since(s.began) }
