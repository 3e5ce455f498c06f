package simrelay

import (
	"net"
	"time"

	"github.com/selfware/selfware/internal/test/simtest/simnet"
	"github.com/selfware/selfware/tree"
)

// Halt ends all relays, by simnet.Host's Crash or PowerOff. None starts until Boot.
func (m *Machine) Halt(how func(*simnet.Host)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.halted = true
	for _, n := range m.relays {
		n.end(how)
	}
}

// Boot lets relays start at an address. Those at another one end.
func (m *Machine) Boot(ip string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.halted, m.ip = false, ip
	for _, n := range m.relays {
		if n.wide.Addr() != ip {
			n.end((*simnet.Host).Crash)
		}
	}
}

// Freeze stops the loopback. A bubble cannot hold timers back, so what a relay closes there meanwhile stays open.
func (m *Machine) Freeze() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.frozen = true
	m.Loopback.Pause(tree.Localhost)
	m.Loopback.Pause(controlIP)
}

// Thaw ends that. Bytes move at once, and the closes follow late, as if timers were the last to run.
func (m *Machine) Thaw(late time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, c := range m.overdue {
		time.AfterFunc(late, func() { c.Close() })
	}
	m.frozen, m.overdue = false, nil
	m.Loopback.Resume(tree.Localhost)
	m.Loopback.Resume(controlIP)
}

// localConn is a relay's end of a connection with a client or a program.
type localConn struct {
	simnet.Conn
	m *Machine
}

func (c localConn) Close() error {
	c.m.mu.Lock()
	defer c.m.mu.Unlock()
	if !c.m.frozen {
		return c.Conn.Close()
	}
	c.m.overdue = append(c.m.overdue, c)
	return nil
}

func (m *Machine) local(conn net.Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	return localConn{conn.(simnet.Conn), m}, nil
}

type localListener struct {
	net.Listener
	m *Machine
}

func (l localListener) Accept() (net.Conn, error) { return l.m.local(l.Listener.Accept()) }
